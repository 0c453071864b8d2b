package store

import (
	"cmp"
	"context"
)

// Staff reads a customer's people and its SIP users of one realm as one list. Nothing is stored for it but Employment.UserKey.
type Staff interface {
	// ListStaff returns a page in the order of names, and the cursor of the next one, which is empty at the end.
	ListStaff(ctx context.Context, c CustomerID, realm string, p Page) (_ []StaffEntry, next string, _ error)
	// StaffEntry finds an entry by the id or e-mail address of its person, or by the key, username or extension of its SIP user.
	StaffEntry(ctx context.Context, c CustomerID, realm, name string) (StaffEntry, error)
	// Extensions returns the extensions of a customer's SIP users, and the other short numbers that lead to its users and groups.
	Extensions(ctx context.Context, c CustomerID) (ofUsers, others []string, _ error)
}

// StaffEntry is a person of any role with its SIP user. One of the two may be the zero value.
type StaffEntry struct {
	Person Person
	User   SIPUser
	// Shared is set if another person has the SIP user too.
	Shared bool
}

func (e StaffEntry) HasPerson() bool { return e.Person.ID != "" }

func (e StaffEntry) HasUser() bool { return e.User.Username != "" }

// ID is that of the person, or else the key of the SIP user.
func (e StaffEntry) ID() string { return cmp.Or(string(e.Person.ID), e.User.Key()) }

func (e StaffEntry) Name() string { return cmp.Or(e.Person.Name, e.User.Name, e.User.LocalName()) }
