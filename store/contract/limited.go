package contract

import (
	"strings"

	"github.com/conclave-voice/conclave/store"
)

var limitedScopeTests = []test{
	{"ScopesOfAccountsAndResellers", testLimitedScopes},
	{"TokensOfAccountsAndResellers", testLimitedTokens},
}

func testLimitedScopes(f *fixture) {
	ctx := f.Context()
	two, _, _ := f.tenant("two", 0)
	three, _, _ := f.tenant("three", 0)
	c, p := f.used()
	number := store.AccessNumber{ID: store.NewAccessNumberID(), Number: "18009", Application: store.ApplicationConference,
		CodeSpace: "18009", CustomerID: f.customer.ID}
	f.must(f.s.CreateAccessNumber(ctx, number))
	reseller := func(ids ...store.CustomerID) store.Scope {
		return store.APIToken{Role: store.TokenReseller, Customers: store.NewCustomerSet(ids...)}.Scope()
	}
	for s, own := range map[store.Scope]bool{
		{CustomerID: f.customer.ID, AccountID: f.account.ID}:         true,
		{CustomerID: f.customer.ID, AccountID: store.NewAccountID()}: false,
		reseller(two.ID, f.customer.ID):                              true,
		reseller(two.ID, three.ID):                                   false,
	} {
		var want error
		if !own {
			want = store.ErrNotFound
		}
		for _, err := range []error{failure(f.s.Room(ctx, s, c.RoomID)), failure(f.s.Conference(ctx, s, c.ID)),
			failure(f.s.Participant(ctx, s, p.ID)), failure(f.s.Account(ctx, s, f.account.ID)),
			failure(f.s.AccountByName(ctx, s, f.account.Name)), failure(f.s.XDR(ctx, s, p.ID))} {
			f.is(err, want)
		}
		for _, filter := range []store.XDRFilter{{}, {RoomID: c.RoomID}, {AccountID: f.account.ID}} {
			records, err := f.s.ListXDRs(ctx, s, filter, store.Page{})
			f.equal(len(records) == 1, err, own)
		}
		_, err := f.s.SIPUsersOf(ctx, s, store.Page{})
		f.must(err)
		if s.AccountID != "" { // a call's trace belongs to no account
			_, _, err := f.s.Call(ctx, s, p.CallID)
			f.is(err, store.ErrNotFound)
			continue
		}
		f.is(failure(f.s.AccessNumber(ctx, s, number.ID)), want)
		numbers, err := f.s.ListAccessNumbers(ctx, s, store.Page{})
		f.equal(len(numbers) > 0 && numbers[len(numbers)-1].ID == number.ID, err, own)
	}
}

func failure[T any](_ T, err error) error { return err }

func testLimitedTokens(f *fixture) {
	ctx := f.Context()
	var others []store.CustomerID
	for _, name := range []string{"two", "three"} {
		others = append(others, store.NewCustomerID())
		f.must(f.s.CreateCustomer(ctx, store.Customer{ID: others[len(others)-1], Name: name, CreatedAt: t0}))
	}
	account := store.APIToken{ID: store.NewTokenID(), Name: "desk", Hash: strings.Repeat("a", 64), Role: store.TokenAccount,
		CustomerID: f.customer.ID, AccountID: f.account.ID, CreatedAt: t0}
	reseller := store.APIToken{ID: store.NewTokenID(), Name: "partner", Hash: strings.Repeat("b", 64), Role: store.TokenReseller,
		Customers: store.NewCustomerSet(f.customer.ID, others[0], others[1]), CreatedAt: t0}
	for _, t := range []store.APIToken{account, reseller} {
		f.must(f.s.CreateToken(ctx, t))
		got, err := f.s.TokenByHash(ctx, t.Hash)
		f.equal(got, err, t)
	}
	listed, err := f.s.TokensOf(ctx, reseller.Scope(), store.Page{})
	f.equal(listed, err, []store.APIToken{account})

	f.is(f.s.DeleteCustomer(ctx, others[1], t0), store.ErrInUse)
	reseller.Customers = store.NewCustomerSet(others[0])
	f.must(f.s.UpdateToken(ctx, reseller))
	got, err := f.s.Token(ctx, reseller.ID)
	f.equal(got, err, reseller)
	f.must(f.s.DeleteCustomer(ctx, others[1], t0))
}
