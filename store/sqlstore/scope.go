package sqlstore

import (
	"fmt"
	"strings"

	"github.com/conclave-voice/conclave/store"
)

// Conditions by which a row belongs to an account.
const (
	isAccount         = "id = ?"
	ofAccount         = "account_id = ?"
	ofConferenceOwner = "EXISTS (SELECT 1 FROM conference WHERE conference.id = conference_id AND conference.account_id = ?)"
)

// scope limits a query to the rows of a scope's customers. The scope of an account gets none: see accountScope.
func (w *where) scope(s store.Scope, column string) *where {
	switch {
	case s.AccountID != "":
		w.is("1 = 0")
	case s.Customers != "":
		w.in(column, strings.Fields(string(s.Customers)))
	case s.CustomerID != "":
		w.and(column+" = ?", s.CustomerID)
	}
	return w
}

// accountScope is scope for a table whose rows belong to accounts, by the given condition.
func (w *where) accountScope(s store.Scope, condition string) *where {
	if s.AccountID != "" {
		w.and(condition, s.AccountID)
		s.AccountID = ""
	}
	return w.scope(s, "customer_id")
}

// roomScope is accountScope for a table whose rows also belong to the owner of a room, which a column names.
func (w *where) roomScope(s store.Scope, column, accountCondition string) *where {
	if owner := s.Owner(); owner != "" {
		w.and(column+" IN (SELECT room_id FROM room_owner WHERE person_id = ?)", owner)
		s.AccountID = ""
	}
	return w.accountScope(s, accountCondition)
}

// forCustomers widens a query that compares with the scope's customer as "= $1" to all customers of a reseller.
func forCustomers(s store.Scope, query string, args ...any) (string, []any) {
	if s.Customers == "" {
		return query, args
	}
	list := "IN ($1"
	for _, id := range s.Customers.IDs() {
		args = append(args, id)
		list += fmt.Sprintf(", $%d", len(args))
	}
	return strings.ReplaceAll(query, "= $1", list+")"), args
}
