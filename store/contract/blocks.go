package contract

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/store"
)

var blockTests = []test{
	{"ACustomersBlockCoversItsAccounts", testCustomerBlock},
	{"CallLinksAreListedAndRevoked", testCallLinks},
	{"PhoneBooksAreSortedSearchedAndSeparate", testPhoneBooks},
}

func testCustomerBlock(f *fixture) {
	ctx := f.Context()
	_, _, foreign := f.tenant("two", 0)
	own := f.account
	own.ID, own.Name, own.Balance = store.NewAccountID(), "blocked on its own", 0
	f.must(f.s.CreateAccount(ctx, own, "test"))
	f.must(f.editAccount(everything, own.ID, store.AccountEdit{Blocked: new(true), BlockedBy: store.BlockedByReseller}))
	set := func(by store.Blocker, ending int, want ...store.Blocker) {
		f.Helper()
		f.must(f.s.Draft(ctx, func(ctx context.Context, d store.Draft) error {
			_, err := d.BlockCustomer(ctx, f.customer.ID, by)
			return err
		}))
		ids, err := f.s.AccountsEndingCalls(ctx)
		f.equal([]store.Blocker{f.read(f.account.ID).Blocker(), f.read(own.ID).Blocker(), f.read(foreign.ID).Blocker()}, err, want)
		if by != "" && len(ids) != ending || by == "" && len(ids) > ending {
			f.Errorf("the calls of %v are ended", ids)
		}
	}
	set(store.BlockedByOperator, 2, store.BlockedWithCustomer, store.BlockedByReseller, "")
	if _, err := f.s.EditAccount(ctx, everything, f.account.ID, store.AccountEdit{Blocked: new(false)}); err == nil {
		f.Error("an account of a blocked customer is unblocked")
	}
	set("", 1, "", store.BlockedByReseller, "")
}

func testCallLinks(f *fixture) {
	ctx := f.Context()
	other, _, _ := f.tenant("two", 0)
	add := func(of store.CustomerID, lasts time.Duration) store.CallLink {
		l := store.CallLink{
			ID: store.NewCallLinkID(), CustomerID: of, To: "sales", Name: "Sales", MaxCalls: 5, MaxPerAddress: 2, CreatedAt: t0, ExpiresAt: t0.Add(lasts),
		}
		f.must(f.s.CreateCallLink(ctx, l))
		return l
	}
	listed := func(want ...store.CallLink) {
		f.Helper()
		got, err := f.s.ListCallLinks(ctx, f.customer.ID, t0.Add(time.Hour), store.Page{})
		f.equal(append([]store.CallLink(nil), got...), err, want)
	}
	first, second, foreign := add(f.customer.ID, 2*time.Hour), add(f.customer.ID, 2*time.Hour), add(other.ID, 2*time.Hour)
	add(f.customer.ID, time.Minute)
	listed(first, second)
	f.is(f.s.DeleteCallLink(ctx, f.customer.ID, foreign.ID), store.ErrNotFound)
	f.must(f.s.DeleteCallLink(ctx, f.customer.ID, first.ID))
	listed(second)
	f.must(f.s.RevokeCallLinks(ctx, f.customer.ID))
	listed()
	got, err := f.s.CallLink(ctx, foreign.ID)
	f.equal(got, err, foreign)
}
