package store

import (
	"context"
	"fmt"
	"net/mail"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"

	"github.com/conclave-voice/conclave/internal/refusal"
)

// People stores the portal's users and their sessions, which are expiring API tokens that name a person.
type People interface {
	Staff

	// CreatePerson adds a person. ErrConflict: another person of the customer, or for an operator another operator, has the
	// e-mail address.
	CreatePerson(ctx context.Context, p Person) error
	Person(ctx context.Context, s Scope, id PersonID) (Person, error)
	// PersonByEmail finds a person by an address normalized by CleanEmail. ErrConflict: the scope has several.
	PersonByEmail(ctx context.Context, s Scope, email string) (Person, error)
	// PeopleByEmail lists the people of all customers with an address: an operator first, then the oldest, MaxNamesakes at most.
	PeopleByEmail(ctx context.Context, email string) ([]Person, error)
	// PersonByLink finds a person by the hash of the secret in its link. The caller must check the expiry.
	PersonByLink(ctx context.Context, hash string) (Person, error)
	// PersonByIdentity finds a person by OpenID Connect identity.
	PersonByIdentity(ctx context.Context, id Identity) (Person, error)
	ListPeople(ctx context.Context, s Scope, p Page) ([]Person, error)
	// EditPerson changes a person in one transaction. change gets the current value, maybe several times; its error aborts the edit. A new
	// role, customer, SIP user, password or identity ends all the person's sessions except keep. A new role, customer or e-mail address
	// revokes its link. ErrConflict: as for CreatePerson, or the identity is taken.
	EditPerson(ctx context.Context, s Scope, id PersonID, change func(*Person) error, keep TokenID) (Person, error)
	// DeletePerson removes a person, and ends its sessions.
	DeletePerson(ctx context.Context, s Scope, id PersonID) error

	// BeginSession adds a session of a person. ErrVersion: role, customer, password or identity have changed since the person
	// was read. It deletes the person's sessions that have ended by its CreatedAt, and the oldest if there are more than
	// MaxSessions.
	BeginSession(ctx context.Context, by Person, t APIToken) error
	// RenewSession extends a session.
	RenewSession(ctx context.Context, id TokenID, until time.Time) error
	// ListSessions returns a person's sessions, including expired ones.
	ListSessions(ctx context.Context, id PersonID) ([]APIToken, error)
	EndSession(ctx context.Context, id PersonID, session TokenID) error
}

// MaxSessions is how many sessions a person has at most.
const MaxSessions = 20

// MaxNamesakes bounds the people with one e-mail address who can sign in by a password: each costs a hash.
const MaxNamesakes = 8

// Person is somebody who signs in to the portal.
type Person struct {
	ID         PersonID
	Name       string
	Email      string // unique per customer, so that customers learn nothing of one another; normalized by CleanEmail
	Role       TokenRole
	CustomerID CustomerID // empty for TokenOperator
	Password   string     // its hash; empty: no sign-in by password
	CreatedAt  time.Time
	Employment

	// Link is the hash of the secret in a link by which the person can choose a password, once and before LinkEnds.
	// Empty: there is none.
	Link     string
	LinkEnds time.Time

	// Authenticator is the secret for one-time codes; empty: sign-in needs none.
	Authenticator string
	LastCode      int64    // TOTP time step of the last used code
	RecoveryCodes []string // hashes of single-use codes that replace the authenticator

	Identity Identity // at an OpenID Connect provider, by which the person signs in; unique; the zero value: none
}

// Identity identifies a person at an OpenID Connect provider. Email addresses do not, because they can be reassigned.
type Identity struct {
	Issuer  string // the URL of the provider
	Subject string // the person's id there
}

func (i Identity) validate() error {
	if i == (Identity{}) {
		return nil
	}
	return first(needed("issuer of an identity", i.Issuer), needed("subject of an identity", i.Subject))
}

// Validate returns an error if the person is invalid.
func (p Person) Validate() error {
	email, name, err := CleanEmail(p.Email)
	if err == nil && (email != p.Email || name != "") {
		err = invalid("e-mail address", p.Email, "it must be normalized by CleanEmail")
	}
	return first(err, identified("id of a person", p.ID), clean("name of a person", p.Name), p.validateRole(), p.Identity.validate())
}

// maxEmail is how long an address can be (RFC 5321, section 4.5.3.1.3).
const maxEmail = 254

// CleanEmail normalizes an email address to lower case, for storage and lookup. It also accepts "Ann Lee <ann@example.com>", and then
// returns the name.
func CleanEmail(typed string) (email, name string, err error) {
	a, err := mail.ParseAddress(strings.TrimPrefix(strings.TrimSpace(typed), "mailto:"))
	if err != nil || len(a.Address) > maxEmail || strings.ContainsAny(a.Address, " \"") {
		return "", "", refusal.Mark(invalid("e-mail address", typed, "write it like ann@example.com"),
			"", "email", "text", fmt.Sprintf("%.64s", typed))
	}
	return norm.NFC.String(strings.ToLower(a.Address)), a.Name, nil
}
