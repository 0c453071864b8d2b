package store

import (
	"slices"
	"strings"
)

// Scope limits what a query sees. The zero Scope sees everything (the operator).
type Scope struct {
	// CustomerID is the customer whose objects the scope has. In a reseller's scope it is a value that no customer has, so that code
	// which ignores Customers finds nothing, and quotas by customer give the reseller a share of its own.
	CustomerID CustomerID `json:"CustomerID"`
	// AccountID narrows the scope to one account of the customer. Objects that belong to no account are then not found. See also OwnerScope.
	AccountID AccountID `json:"AccountID,omitempty"`
	// Customers are those of a reseller.
	Customers CustomerSet `json:"Customers,omitempty"`
}

// Covers reports whether an object of an account is in the scope. The account is empty for an object of the customer as a whole.
func (s Scope) Covers(c CustomerID, a AccountID) bool {
	return (s.CustomerID == "" || s.CustomerID == c || s.Customers.Has(c)) && (s.AccountID == "" || s.AccountID == a)
}

// Customer returns the scope's only customer. It is empty for the operator and for a reseller.
func (s Scope) Customer() CustomerID {
	if s.Customers != "" {
		return ""
	}
	return s.CustomerID
}

// MaxResellerCustomers bounds a CustomerSet, which is part of each query and RPC of its reseller.
const MaxResellerCustomers = 500

// CustomerSet is a set of customers: their sorted ids, separated by spaces. As a string it keeps a Scope comparable.
type CustomerSet string

// NewCustomerSet returns the set of the given customers.
func NewCustomerSet(ids ...CustomerID) CustomerSet {
	words := make([]string, len(ids))
	for i, id := range ids {
		words[i] = string(id)
	}
	slices.Sort(words)
	return CustomerSet(strings.Join(slices.Compact(words), " "))
}

// Has reports whether a customer is in the set.
func (s CustomerSet) Has(c CustomerID) bool {
	for id := range strings.FieldsSeq(string(s)) {
		if id == string(c) {
			return true
		}
	}
	return false
}

// IDs returns the customers in order.
func (s CustomerSet) IDs() (ids []CustomerID) {
	for id := range strings.FieldsSeq(string(s)) {
		ids = append(ids, CustomerID(id))
	}
	return ids
}

// Scope returns what the token may see.
func (t APIToken) Scope() Scope {
	if t.Role == TokenReseller {
		return Scope{CustomerID: CustomerID("reseller:" + t.ID), Customers: t.Customers}
	}
	if t.Role.IsEmployee() {
		return OwnerScope(t.CustomerID, t.PersonID)
	}
	return Scope{CustomerID: t.CustomerID, AccountID: t.AccountID}
}

// validateScope checks that the token names exactly what its role is limited to.
func (t APIToken) validateScope() error {
	switch customers := len(t.Customers.IDs()); {
	case (t.Role == TokenAccount) != (t.AccountID != ""):
		return invalid("account of a token", t.AccountID, "name an account if, and only if, the role is account")
	case (t.Role == TokenReseller) != (customers > 0):
		return invalid("customers of a token", customers, "list customers if, and only if, the role is reseller")
	case customers > MaxResellerCustomers:
		return invalid("customers of a token", customers, "that is too many; divide them among several tokens")
	case t.Role == TokenReseller && t.CustomerID != "":
		return invalid("customer of a reseller's token", t.CustomerID, "add it to the list of customers instead")
	case t.Role == TokenReseller:
		return t.Ceiling.Validate()
	case !t.Ceiling.IsZero():
		return invalid("role of a token", t.Role, "only a reseller's token has a ceiling")
	case t.Role == TokenAccount, t.Role.IsEmployee() && t.PersonID != "":
		return belongs("token", TokenCustomer, t.CustomerID)
	}
	return belongs("token", t.Role, t.CustomerID)
}
