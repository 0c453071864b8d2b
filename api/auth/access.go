package auth

import "github.com/conclave-voice/conclave/store"

// Access is the level of privilege that an operation requires.
type Access string

// The levels, from the lowest to the highest.
const (
	Public   Access = "public"   // no authentication
	Reader   Access = "reader"   // any token, within its scope
	Manager  Access = "manager"  // changes to a customer's objects
	Operator Access = "operator" // the operator only
)

// Allows reports whether a role has the level. Package rest gives a reseller some operations more, and accounts and employees only a few.
func (a Access) Allows(r store.TokenRole) bool {
	switch r {
	case store.TokenOperator:
		return true
	case store.TokenCustomer, store.TokenReseller, store.TokenAccount, store.TokenMember, store.TokenReceptionist:
		return a == Reader || a == Manager
	case store.TokenReadOnly:
		return a == Reader
	}
	return false
}

// Requirement describes the level in a sentence, for the OpenAPI document and for errors.
func (a Access) Requirement() string {
	switch a {
	case Public:
		return "Requires no token."
	case Operator:
		return "Requires an operator token."
	case Manager:
		return "Requires an operator, reseller or customer token."
	}
	return "Requires an operator, reseller, customer or read-only token."
}
