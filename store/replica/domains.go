package replica

import (
	"context"

	"github.com/conclave-voice/conclave/store"
)

// domainIndex has the SIP domains that have users.
type domainIndex map[string]domainUsers

type domainUsers struct {
	customer store.CustomerID
	names    int
}

func (x domainIndex) add(users map[string]packedUsers) {
	for name, p := range users {
		if domain := store.DomainOf(name); domain != "" {
			_, rest := p.cut()
			realm, _ := rest.cut()
			_, customer := p.find(realm)
			x[domain] = domainUsers{customer, x[domain].names + 1}
		}
	}
}

func (x domainIndex) remove(name string) {
	domain := store.DomainOf(name)
	if d := x[domain]; d.names > 1 {
		x[domain] = domainUsers{d.customer, d.names - 1}
	} else {
		delete(x, domain)
	}
}

// DomainOwner returns the customer of a SIP domain that has users in the replica, or "".
func (l *Logins) DomainOwner(domain string) store.CustomerID {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.domains[domain].customer
}

var customers = source[store.Customer]{[]string{"customer"}, func(c store.Customer) string { return string(c.ID) }, true}

func (r *Reader) Customer(ctx context.Context, sc store.Scope, id store.CustomerID) (store.Customer, error) {
	return readKept(ctx, r, customers, customerQuery(sc, id), func(ctx context.Context, s Reads) (store.Customer, error) {
		return s.Customer(ctx, sc, id)
	})
}

func (c *cache) Customer(ctx context.Context, sc store.Scope, id store.CustomerID) (store.Customer, error) {
	return cached(c, customerQuery(sc, id), func() (store.Customer, error) { return c.Store.Customer(ctx, sc, id) })
}

func customerQuery(sc store.Scope, id store.CustomerID) query {
	return query{"customer", sc, [3]string{string(id)}}
}
