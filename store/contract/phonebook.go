package contract

import (
	"context"
	"errors"

	"github.com/conclave-voice/conclave/store"
)

func testPhoneBooks(f *fixture) {
	ctx, own := f.Context(), store.Scope{CustomerID: f.customer.ID}
	other := store.Customer{ID: store.NewCustomerID(), Name: "with a phone book", CreatedAt: t0}
	f.must(f.s.CreateCustomer(ctx, other))
	add := func(of store.CustomerID, name, mobile string) store.Contact {
		c := store.Contact{ID: store.NewContactID(), CustomerID: of, Name: name, Company: "Diaz", Number: "+49405550", Mobile: mobile}
		b := store.BlockedCaller{ID: store.NewBlockedCallerID(), CustomerID: of, Number: mobile + "*"}
		f.must(f.s.Draft(ctx, func(ctx context.Context, d store.Draft) error {
			return errors.Join(d.PutContact(ctx, store.Contact{}, c), d.PutBlockedCaller(ctx, store.BlockedCaller{}, b))
		}))
		return c
	}
	listed := func(sc store.Scope, p store.Page, want ...store.Contact) {
		got, err := f.s.ListContacts(ctx, sc, p)
		f.equal(got, err, want)
	}
	zoe, ann := add(own.CustomerID, "Zoe", "+491711"), add(own.CustomerID, "ann", "+491712")
	add(other.ID, "Zoe", "+491713")
	listed(own, store.Page{}, ann, zoe)
	listed(own, store.Page{After: ann.Cursor()}, zoe)
	listed(own, store.Page{Search: store.NewSearch("1712")}, ann)
	names, err := f.s.ContactNames(ctx, own.CustomerID, []string{"+49405550", "+491711", "+491713"})
	f.equal(names, err, map[string]string{"+49405550": "Diaz", "+491711": "Zoe (Diaz)"})
	blocked, err := f.s.BlockedAmong(ctx, own.CustomerID, []string{"+491711*", "+491713*"})
	f.equal(blocked, err, []string{"+491711*"})

	f.must(f.s.DeleteCustomer(ctx, other.ID, t0))
	listed(store.Scope{}, store.Page{}, ann, zoe)
}
