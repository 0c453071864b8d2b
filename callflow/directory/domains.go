package directory

import (
	"context"

	"github.com/conclave-voice/conclave/store"
)

// DomainOf returns a customer's SIP domain, or "" if it has none or that cannot be read.
func (d Directory) DomainOf(ctx context.Context, c store.CustomerID) string {
	if c == "" {
		return ""
	}
	customer, _ := d.Customer(ctx, store.Scope{}, c)
	return customer.Domain
}

// UserOf returns a customer's user by its local or its qualified name.
func (d Directory) UserOf(ctx context.Context, c store.CustomerID, name string) (_ store.SIPUser, found bool) {
	user, owner := d.User(ctx, name)
	if owner != c {
		if qualified := store.QualifiedName(name, d.DomainOf(ctx, c)); qualified != name {
			user, owner = d.User(ctx, qualified)
		}
	}
	if owner == "" || owner != c {
		return store.SIPUser{}, false
	}
	return user, true
}

// UserAtHost is User for the parts of a SIP URI. At a customer's domain it finds only that customer's users.
func (d Directory) UserAtHost(ctx context.Context, name, host string) (store.SIPUser, store.CustomerID) {
	var owner store.CustomerID
	if d.Logins != nil {
		owner = d.Logins.DomainOwner(store.FoldDomain(host))
	}
	qualified := store.QualifiedName(name, host)
	if owner != "" || !d.HasLogins() || d.Logins.Outdated(qualified) {
		if user, customer := d.User(ctx, qualified); customer != "" {
			return user, customer
		}
	}
	if user, customer := d.User(ctx, name); owner == "" || customer == owner {
		return user, customer
	}
	return store.SIPUser{}, ""
}
