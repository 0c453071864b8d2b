package directory

import (
	"context"
	"net/netip"

	"github.com/conclave-voice/conclave/store"
)

// Logins is what registrations read instead of the database. replica.Logins implements and describes it.
type Logins interface {
	Usable() bool
	User(realm, name string) (store.SIPUser, store.CustomerID)
	DomainOwner(domain string) store.CustomerID
	Rules() []store.CallRule
	PBXsAt(host netip.Addr) []string
	Office(ctx context.Context, c store.CustomerID) (store.Office, error)
	Outdated(name string) bool
	CatchUp(ctx context.Context)
}

// HasLogins reports whether Logins may be used.
func (d Directory) HasLogins() bool { return d.Logins != nil && d.Logins.Usable() }

// LacksLogin reports whether Logins may be used, and has no such user.
func (d Directory) LacksLogin(name string) bool {
	if !d.HasLogins() {
		return false
	}
	_, customer := d.Logins.User(d.Realm, name)
	return customer == ""
}

// PBXsAt returns from memory the names of the users that have had a PBX address at a host lately.
func (d Directory) PBXsAt(host netip.Addr) []string {
	if d.Logins == nil {
		return nil
	}
	return d.Logins.PBXsAt(host)
}

// CurrentUser is User from Logins, unless that is known to lack a change to the user.
func (d Directory) CurrentUser(ctx context.Context, name string) (store.SIPUser, store.CustomerID) {
	if d.HasLogins() && !d.Logins.Outdated(name) {
		ctx = Local(ctx)
	}
	return d.User(ctx, name)
}

type localKey struct{}

// Local has Logins answer a context's calls of User and Settings. It is for work that a registration sets off, because all phones
// may register at once.
func Local(ctx context.Context) context.Context { return context.WithValue(ctx, localKey{}, true) }

func (d Directory) isLocal(ctx context.Context) bool {
	return ctx.Value(localKey{}) != nil && d.HasLogins()
}
