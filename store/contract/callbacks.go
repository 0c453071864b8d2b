package contract

import "github.com/conclave-voice/conclave/store"

var callbackTests = []test{{"Callbacks", testCallbacks}, {"CallbacksWithoutAGrant", testUngrantedCallbacks}}

// A phone belongs to one account, and only its customer sees it.
func testCallbacks(f *fixture) {
	ctx := f.Context()
	stranger, _, theirs := f.tenant("two", 0)
	one := store.CallbackPhone{Number: "4989111", CustomerID: f.customer.ID, AccountID: f.account.ID, To: "43123", PIN: "hash", CreatedAt: t0}
	two := store.CallbackPhone{Number: "4989222", CustomerID: stranger.ID, AccountID: theirs.ID, CreatedAt: t0}
	f.must(f.s.PutCallbackPhone(ctx, one))
	f.must(f.s.PutCallbackPhone(ctx, two))
	one.To = ""
	f.must(f.s.PutCallbackPhone(ctx, one))
	got, err := f.s.CallbackPhone(ctx, f.own, one.Number)
	f.equal(got, err, one)
	_, err = f.s.CallbackPhone(ctx, f.own, two.Number)
	f.is(err, store.ErrNotFound)
	stolen := two
	stolen.CustomerID, stolen.AccountID = one.CustomerID, one.AccountID
	f.is(f.s.PutCallbackPhone(ctx, stolen), store.ErrConflict)
	list, err := f.s.ListCallbackPhones(ctx, f.own, store.Page{})
	f.equal(list, err, []store.CallbackPhone{one})
	list, err = f.s.ListCallbackPhones(ctx, everything, store.Page{After: one.Number, Limit: 1})
	f.equal(list, err, []store.CallbackPhone{two})
	f.is(f.s.DeleteCallbackPhone(ctx, f.own, two.Number), store.ErrNotFound)
	f.must(f.s.DeleteCallbackPhone(ctx, f.own, one.Number))
	f.is(f.s.DeleteCallbackPhone(ctx, f.own, one.Number), store.ErrNotFound)
	f.is(f.s.PutCallbackPhone(ctx, store.CallbackPhone{Number: "+49", CustomerID: f.customer.ID, AccountID: f.account.ID}), store.ErrInvalid)
}

// Customers list the same number independently, and one of them may be granted it.
func testUngrantedCallbacks(f *fixture) {
	ctx := f.Context()
	stranger, _, theirs := f.tenant("two", 0)
	const number = "4989111"
	ours := store.CallbackPhone{Number: number, CustomerID: f.customer.ID, AccountID: f.account.ID, CreatedAt: t0, Ungranted: true}
	other := store.CallbackPhone{Number: number, CustomerID: stranger.ID, AccountID: theirs.ID, To: "43123", CreatedAt: t0, Ungranted: true}
	finds := func(s store.Scope, want store.CallbackPhone) {
		got, err := f.s.CallbackPhone(ctx, s, number)
		f.equal(got, err, want)
	}
	f.must(f.s.PutCallbackPhone(ctx, other))
	finds(everything, other)
	f.must(f.s.PutCallbackPhone(ctx, ours))
	finds(f.own, ours)
	_, err := f.s.CallbackPhone(ctx, everything, number)
	f.is(err, store.ErrConflict)
	f.is(f.s.DeleteCallbackPhone(ctx, everything, number), store.ErrConflict)
	list, err := f.s.ListCallbackPhones(ctx, f.own, store.Page{})
	f.equal(list, err, []store.CallbackPhone{ours})
	first, second := ours, other
	if first.CustomerID > second.CustomerID {
		first, second = second, first
	}
	list, err = f.s.ListCallbackPhones(ctx, everything, store.Page{After: first.Cursor()})
	f.equal(list, err, []store.CallbackPhone{second})

	granted := ours
	granted.Ungranted = false
	f.must(f.s.PutCallbackPhone(ctx, granted))
	ours.To, granted.To = "43999", "43999"
	f.must(f.s.PutCallbackPhone(ctx, ours))
	finds(everything, granted)
	taken := other
	taken.Ungranted = false
	f.is(f.s.PutCallbackPhone(ctx, taken), store.ErrConflict)
	f.must(f.s.DeleteCallbackPhone(ctx, f.own, number))
	finds(everything, other)
}
