package store

import (
	"context"
	"regexp"
	"strings"

	"github.com/conclave-voice/conclave/internal/refusal"
)

// The limits of one customer. Few desk phones hold more contacts.
const (
	MaxContacts       = 2000
	MaxBlockedCallers = 1000
)

type (
	ContactID       string
	BlockedCallerID string
)

func NewContactID() ContactID             { return ContactID(newID()) }
func NewBlockedCallerID() BlockedCallerID { return BlockedCallerID(newID()) }

// Contact is an entry of a customer's phone book. No two have the same name and company.
type Contact struct {
	ID            ContactID
	CustomerID    CustomerID
	Name, Company string
	// Number and Mobile are results of telephone.Country.Listed. One may be empty.
	Number, Mobile string
}

// Label returns the name that phones show.
func (c Contact) Label() string {
	if c.Company == "" || c.Company == c.Name {
		return c.Name
	}
	return c.Name + " (" + c.Company + ")"
}

// Cursor returns the Page.After of the contacts that follow. It stays valid if the contact is removed.
func (c Contact) Cursor() string { return string(c.ID) + ":" + c.Name }

// BlockedCaller refuses some callers at all numbers of a customer.
type BlockedCaller struct {
	ID         BlockedCallerID
	CustomerID CustomerID
	Number     string // Anonymous, or a result of telephone.Country.CallerPattern
	Note       string
}

// PhoneBooks reads contacts and blocked callers.
type PhoneBooks interface {
	// ListContacts sorts by name: see Contact.Cursor.
	ListContacts(ctx context.Context, s Scope, p Page) ([]Contact, error)
	ListBlockedCallers(ctx context.Context, s Scope, p Page) ([]BlockedCaller, error)
	// ContactNames returns the name for each of the numbers that the phone book has. A number that several contacts of one company share
	// gets the company's name.
	ContactNames(ctx context.Context, c CustomerID, numbers []string) (map[string]string, error)
	// BlockedAmong returns those of the patterns that a customer has blocked.
	BlockedAmong(ctx context.Context, c CustomerID, patterns []string) ([]string, error)
}

// PhoneBookEditor is the part of a Draft that changes them. A Put takes the zero value as old to add an entry.
type PhoneBookEditor interface {
	Contact(ctx context.Context, s Scope, id ContactID) (Contact, error)
	ContactsNamed(ctx context.Context, c CustomerID, name string) []Contact
	PutContact(ctx context.Context, old, c Contact) error
	DeleteContact(ctx context.Context, c Contact)

	BlockedCaller(ctx context.Context, s Scope, id BlockedCallerID) (BlockedCaller, error)
	PutBlockedCaller(ctx context.Context, old, b BlockedCaller) error
	DeleteBlockedCaller(ctx context.Context, b BlockedCaller)
}

var listedNumber = regexp.MustCompile(`^\+?[0-9]{1,32}$`)

func (c Contact) Validate() error {
	if c.Number+c.Mobile == "" {
		return refusal.Mark(invalid("contact", c.Name, "it needs a number or a mobile number"), "number", "contact-number")
	}
	for _, number := range []string{c.Number, c.Mobile} {
		if number != "" && !listedNumber.MatchString(number) {
			return invalid("number", number, "it must be digits")
		}
	}
	return first(identified("contact id", c.ID), identified("customer of the contact", c.CustomerID), clean("name", c.Name))
}

func (b BlockedCaller) Validate() error {
	if b.Number != Anonymous && !listedNumber.MatchString(strings.TrimSuffix(b.Number, "*")) {
		return invalid("number", b.Number, "it must be a number, a prefix that ends in *, or "+Anonymous)
	}
	return first(identified("id of the blocked caller", b.ID), identified("customer of the blocked caller", b.CustomerID))
}
