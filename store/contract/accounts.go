package contract

import (
	"fmt"
	"math"
	"slices"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

var accountTests = []test{
	{"Accounts", testAccounts},
	{"EditsOfAnAccountLeaveTheRest", testAccountEdits},
	{"AccountsThatLookAlike", testAlike},
	{"BalanceIsTheSumOfEntries", testLedger},
	{"LedgerIsInTheOrderOfPosting", testLedgerOrder},
	{"ParallelEntriesAddUp", testParallelEntries},
	{"MoneyOutOfRangeIsRefused", testMoneyRange},
}

func testAccounts(f *fixture) {
	ctx := f.Context()
	a := store.Account{ID: store.NewAccountID(), CustomerID: f.customer.ID, Name: "conf1234", Currency: "USD", TariffID: f.tariff.ID,
		Balance: -5, CreditLimit: 7, Reserved: 99, Blocked: true, MaxParticipants: 3, CreatedAt: t0}
	f.must(f.s.CreateAccount(ctx, a, "ann"))
	f.must(f.s.CreateAccount(ctx, a, "ann")) // a repetition: the opening balance is posted once
	a.Reserved = 0
	got, err := f.s.Account(ctx, f.own, a.ID)
	f.equal(got, err, a)
	got, err = f.s.AccountByName(ctx, f.own, "conf1234")
	f.equal(got, err, a)
	entries, err := f.s.ListEntries(ctx, f.own, a.ID, store.Page{})
	if err != nil || len(entries) != 1 || entries[0].Kind != store.EntryTopUp || entries[0].Author != "ann" ||
		entries[0].Reason != "opening balance" || entries[0].Amount != -5 || entries[0].Balance != -5 || !entries[0].At.Equal(t0) {
		f.Errorf("%+v, %v", entries, err)
	}
	f.must(f.setLimits(f.own, a.ID, 11, 0, false))
	a.CreditLimit, a.MaxParticipants, a.Blocked = 11, 0, false
	got, err = f.s.Account(ctx, f.own, a.ID)
	f.equal(got, err, a)
	for _, sum := range []*money.Amount{new(money.Amount), nil} { // 0 is a sum, too
		f.must(f.editAccount(f.own, a.ID, store.AccountEdit{Settings: func(a *store.Account) { a.OfflineCredit = sum }}))
		a.OfflineCredit = sum
		got, err = f.s.Account(ctx, f.own, a.ID)
		f.equal(got, err, a)
	}
	a.AdHocOff, a.VideoOff, a.MaxVideoParticipants = true, true, 4
	got, err = f.s.EditAccount(ctx, f.own, a.ID, store.AccountEdit{Settings: func(edited *store.Account) {
		edited.AdHocOff = a.AdHocOff
		edited.VideoOff = true
		edited.MaxVideoParticipants = 4
	}})
	f.equal(got, err, a)
	below := money.Amount(-1)
	f.is(f.editAccount(f.own, a.ID, store.AccountEdit{Settings: func(a *store.Account) { a.OfflineCredit = &below }}), store.ErrInvalid)
	f.is(f.editAccount(store.Scope{CustomerID: "another"}, a.ID, store.AccountEdit{Settings: func(a *store.Account) {
		a.OfflineCredit = nil
	}}), store.ErrNotFound)
	all, err := f.s.ListAccounts(ctx, everything, store.Page{After: string(f.account.ID)})
	f.equal(all, err, []store.Account{a})
	empty := a
	empty.ID, empty.Name, empty.Balance = store.NewAccountID(), "empty", 0
	f.must(f.s.CreateAccount(ctx, empty, "ann"))
	entries, err = f.s.ListEntries(ctx, f.own, empty.ID, store.Page{})
	f.equal(len(entries), err, 0)
	for _, w := range []struct {
		spoil func(*store.Account)
		want  error
	}{
		{func(a *store.Account) { a.Name = "conf1234" }, store.ErrConflict},
		{func(a *store.Account) { a.CustomerID = "nobody" }, store.ErrNotFound},
		{func(a *store.Account) { a.TariffID = "nothing" }, store.ErrNotFound},
	} {
		other := a
		other.ID, other.Name = store.NewAccountID(), "other"
		w.spoil(&other)
		f.is(f.s.CreateAccount(ctx, other, "ann"), w.want)
	}
	_, err = f.s.Account(ctx, everything, "nobody")
	f.is(err, store.ErrNotFound)
	f.is(f.setLimits(everything, "nobody", 0, 0, false), store.ErrNotFound)
}

// testAlike checks that all spellings of a name select one account, and that the stored name is normalized.
func testAlike(f *fixture) {
	ctx := f.Context()
	a := store.Account{ID: store.NewAccountID(), CustomerID: f.customer.ID, Name: "Büro 1", Currency: "USD", TariffID: f.tariff.ID, CreatedAt: t0}
	f.must(f.s.CreateAccount(ctx, a, "ann"))
	for _, name := range []string{"Büro 1", "Bu\u0308ro 1", " Büro  1 "} {
		got, err := f.s.AccountByName(ctx, f.own, name)
		f.equal(got, err, a)
	}
	other := a
	other.ID, other.Name = store.NewAccountID(), "Bu\u0308ro 1"
	f.is(f.s.CreateAccount(ctx, other, "ann"), store.ErrInvalid)
}

func testLedger(f *fixture) {
	ctx := f.Context()
	e := store.LedgerEntry{ID: store.NewEntryID(), AccountID: f.account.ID, At: t0, Kind: store.EntryTopUp, Amount: 5 * money.Unit, Reason: "cash", Author: "ann"}
	first, err := f.s.PostEntry(ctx, e)
	e.Balance = 105 * money.Unit
	f.equal(first, err, e)
	down := store.LedgerEntry{ID: store.NewEntryID(), AccountID: f.account.ID, At: t0, Kind: store.EntryAdjustment, Amount: -200 * money.Unit, Reason: "fraud", Author: "ann"}
	second, err := f.s.PostEntry(ctx, down)
	down.Balance = -95 * money.Unit
	f.equal(second, err, down)
	again, err := f.s.PostEntry(ctx, store.LedgerEntry{ID: e.ID, AccountID: e.AccountID, At: t0, Kind: store.EntryTopUp, Amount: 7})
	f.equal(again, err, first)
	entries, err := f.s.ListEntries(ctx, f.own, f.account.ID, store.Page{})
	if err != nil || len(entries) != 3 {
		f.Fatalf("%+v, %v", entries, err)
	}
	f.equal(entries[1:], err, []store.LedgerEntry{first, second})
	f.consistent(f.account.ID)
	e.ID, e.AccountID = store.NewEntryID(), "nobody"
	_, err = f.s.PostEntry(ctx, e)
	f.is(err, store.ErrNotFound)
	_, err = f.s.ListEntries(ctx, everything, "nobody", store.Page{})
	f.is(err, store.ErrNotFound)
}

// A payment system brings its own ids, which do not sort by time.
func testLedgerOrder(f *fixture) {
	want, err := f.s.ListEntries(f.Context(), f.own, f.account.ID, store.Page{})
	f.must(err)
	at := time.Date(2100, 1, 1, 0, 0, 0, 0, time.UTC) // after the opening entry, whose id has the real time
	for i, first := range "f7-0c---777-ab" {          // the first digit of a client's id, or - for a node's id
		if first != 'b' { // the last two have the same time
			at = at.Add(time.Millisecond)
		}
		id := fmt.Sprintf("%c%07d-0000-4000-8000-000000000000", first, i)
		if ms := at.UnixMilli(); first == '-' {
			id = fmt.Sprintf("%08x-%04x-7000-8000-000000000000", ms>>16, ms&0xffff)
		}
		e, err := f.s.PostEntry(f.Context(), store.LedgerEntry{ID: store.EntryID(id), AccountID: f.account.ID, At: at,
			Kind: store.EntryTopUp, Amount: money.Unit, Author: "ann"})
		f.must(err)
		want = append(want, e)
	}
	for _, newest := range []bool{false, true} {
		for _, limit := range []int{1, 2, 3, 100} {
			var got []store.LedgerEntry
			for page := (store.Page{Newest: newest, Limit: limit}); len(got) <= len(want); {
				entries, err := f.s.ListEntries(f.Context(), f.own, f.account.ID, page)
				f.must(err)
				if got = append(got, entries...); len(entries) < limit {
					break
				}
				page.After = string(entries[limit-1].ID)
			}
			if newest {
				slices.Reverse(got)
			}
			f.equal(got, nil, want)
		}
	}
}

func testParallelEntries(f *fixture) {
	same := store.NewEntryID()
	var balance atomic.Int64
	parallel(32, func(i int) {
		e := store.LedgerEntry{ID: store.NewEntryID(), AccountID: f.account.ID, At: t0, Kind: store.EntryTopUp, Amount: 1, Author: "ann"}
		if i%2 == 1 {
			e.ID = same // posted by many, stored once
		}
		posted, err := f.s.PostEntry(f.Context(), e)
		if err != nil {
			f.Error(err)
		}
		if i%2 == 1 && !balance.CompareAndSwap(0, int64(posted.Balance)) && balance.Load() != int64(posted.Balance) {
			f.Errorf("one entry tells two balances: %d, %d", balance.Load(), posted.Balance)
		}
	})
	if a := f.read(f.account.ID); a.Balance != 100*money.Unit+17 {
		f.Errorf("balance %s", a.Balance)
	}
	f.consistent(f.account.ID)
}

// Amounts that could overflow 64 bits are refused without effect.
func testMoneyRange(f *fixture) {
	ctx := f.Context()
	topUp := func(amount money.Amount) error {
		_, err := f.s.PostEntry(ctx, store.LedgerEntry{ID: store.NewEntryID(), AccountID: f.account.ID, At: t0, Kind: store.EntryTopUp, Amount: amount, Author: "ann"})
		return err
	}
	for _, amount := range []money.Amount{math.MaxInt64, math.MinInt64} {
		f.is(topUp(amount), store.ErrInvalid)
		f.is(f.setLimits(f.own, f.account.ID, amount, 0, false), store.ErrInvalid)
		f.is(f.s.BeginStay(ctx, f.participant(f.open("a")), amount), store.ErrInvalid)
	}
	const most = 1_000_000_000_000 * money.Unit
	for range 3 {
		f.must(topUp(most))
	}
	f.is(topUp(most), store.ErrInvalid)
	f.must(f.setLimits(f.own, f.account.ID, most, 0, false))
	c := f.open("a")
	for range 4 {
		f.must(f.s.BeginStay(ctx, f.participant(c), most))
	}
	f.is(f.s.BeginStay(ctx, f.participant(c), most), store.ErrInsufficientFunds)
	if a := f.read(f.account.ID); a.Balance != 3*most+100*money.Unit || a.Reserved != 4*most {
		f.Errorf("%+v", a)
	}
	f.consistent(f.account.ID)
}

// testAccountEdits checks that omitted fields keep their values, and that a refused edit changes nothing.
func testAccountEdits(f *fixture) {
	ctx, id := f.Context(), f.account.ID
	limit, few, blocked := 5*money.Unit, 7, true
	low, none := &limit, (*money.Amount)(nil)
	want := f.account
	want.CreditLimit, want.LowBalance, want.MaxParticipants, want.Blocked, want.OfflineCredit = limit, low, few, blocked, low
	edits := []store.AccountEdit{{Settings: func(a *store.Account) { a.CreditLimit = limit }},
		{Settings: func(a *store.Account) { a.LowBalance = low }}, {Settings: func(a *store.Account) { a.MaxParticipants = few }},
		{Blocked: &blocked}, {Settings: func(a *store.Account) {
			a.OfflineCredit = low
		}}, {}}
	parallel(len(edits), func(i int) {
		if _, err := f.s.EditAccount(ctx, f.own, id, edits[i]); err != nil {
			f.Error(err)
		}
	})
	f.equal(f.read(id), nil, want)
	below, nowhere := -money.Unit, store.TariffID("nowhere")
	for _, bad := range []store.AccountEdit{{Blocked: new(bool), Settings: func(a *store.Account) {
		a.LowBalance = none
		a.CreditLimit = below
	}}, {TariffID: &nowhere, Settings: func(a *store.Account) {
		a.OfflineCredit = none
	}}} {
		if _, err := f.s.EditAccount(ctx, f.own, id, bad); err == nil {
			f.Errorf("%+v is taken", bad)
		}
	}
	f.equal(f.read(id), nil, want)
	want.LowBalance, want.OfflineCredit = nil, nil
	got, err := f.s.EditAccount(ctx, f.own, id, store.AccountEdit{TariffID: &f.tariff.ID, Settings: func(a *store.Account) {
		a.LowBalance = none
		a.OfflineCredit = none
	}})
	f.equal(got, err, want)
	_, err = f.s.EditAccount(ctx, store.Scope{CustomerID: "another"}, id, store.AccountEdit{Blocked: new(bool)})
	f.is(err, store.ErrNotFound)
}
