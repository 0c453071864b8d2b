package contract

import (
	"context"
	"errors"

	"github.com/conclave-voice/conclave/store"
)

func testSIPDomains(f *fixture) {
	const domain = "acme.example.com"
	ctx, other := f.Context(), store.Customer{ID: store.NewCustomerID(), Name: "Bolt", CreatedAt: f.customer.CreatedAt}
	f.must(f.s.CreateCustomer(ctx, other))
	set := func(c store.CustomerID, domain string) error {
		return f.s.Draft(ctx, func(ctx context.Context, d store.Draft) error {
			_, err := d.SetDomain(ctx, c, domain)
			return err
		})
	}
	put := func(name string) error { return f.s.PutSIPUser(ctx, officeUser(name, f.account.ID, "")) }

	f.is(set(other.ID, "192.0.2.1"), store.ErrInvalid)
	f.must(set(other.ID, domain))
	f.is(put("101@"+domain), store.ErrInvalid)
	f.is(set(f.customer.ID, domain), store.ErrConflict)
	f.must(f.s.DeleteCustomer(ctx, other.ID, f.customer.CreatedAt))
	f.must(set(f.customer.ID, domain))

	f.must(errors.Join(put("101@"+domain), put("ann")))
	f.is(put("101"), store.ErrConflict)
	f.is(put("ann@"+domain), store.ErrConflict)
	f.is(set(f.customer.ID, ""), store.ErrConflict)

	next, err := f.s.SIPUsersOf(ctx, store.Scope{}, store.Page{After: "101@" + domain + "@r"})
	f.must(err)
	found, err := f.s.SearchSIPUsers(ctx, store.UserSearch{Customer: f.customer.ID, Realm: "r", Text: "a"})
	f.must(err)
	if len(next) != 1 || len(found) != 1 {
		f.Errorf("after 101 are %v, and a search finds %v; want only ann", next, found)
	}
	f.must(f.s.DeleteSIPUser(ctx, "r", "101@"+domain))
	f.must(set(f.customer.ID, ""))
}
