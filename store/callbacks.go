package store

import (
	"context"
	"time"
)

// Callbacks stores callback phones.
type Callbacks interface {
	// PutCallbackPhone adds or updates a phone. A grant stays, even if p is Ungranted. ErrConflict: another account of the customer has
	// it, or p is a grant and another customer has one.
	PutCallbackPhone(ctx context.Context, p CallbackPhone) error
	// CallbackPhone finds the entry of the scope's customer. Without one it finds the granted entry, or else the only
	// one; ErrConflict: several customers list the number, and none has a grant.
	CallbackPhone(ctx context.Context, s Scope, number string) (CallbackPhone, error)
	// ListCallbackPhones lists by number, then by customer. Page.After is a CallbackPhone.Cursor, or a number.
	ListCallbackPhones(ctx context.Context, s Scope, p Page) ([]CallbackPhone, error)
	// DeleteCallbackPhone removes the entry that CallbackPhone finds.
	DeleteCallbackPhone(ctx context.Context, s Scope, number string) error
}

// CallbackPhone is a phone that is called back, after an unanswered call or from the callback page. Its account pays. Any customer may
// list any number for its own callback numbers, so an entry proves nothing unless an operator has granted it.
type CallbackPhone struct {
	Number     string // with country code; unique per customer, and among granted entries
	CustomerID CustomerID
	AccountID  AccountID
	// To is the destination; empty: the user dials it by DTMF.
	To string
	// PIN is the bcrypt hash of the callback page's PIN; empty: the page does not call the phone.
	PIN       string
	CreatedAt time.Time
	// Ungranted: only its customer's own callback numbers serve it, and not the shared ones.
	Ungranted bool `json:",omitzero"`
}

// Cursor returns the entry's pagination cursor.
func (p CallbackPhone) Cursor() string { return p.Number + "_" + string(p.CustomerID) }

// Validate returns an error if the entry is invalid.
func (p CallbackPhone) Validate() error {
	err := first(digits("number of a callback", p.Number), identified("account of a callback", p.AccountID), identified("customer of a callback", p.CustomerID))
	if err == nil && p.To != "" {
		err = digits("callback destination", p.To)
	}
	return err
}
