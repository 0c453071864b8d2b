package contract

import (
	"net/netip"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

var removalTests = []test{
	{"RemovedCustomersAndAccountsStayReadable", testRemovedStay},
	{"WhatIsUsedIsNotRemoved", testUsed},
	{"NothingNewRefersToWhatIsRemoved", testNothingNew},
	{"RemovedTariffs", testRemovedTariffs},
	{"ChangedNumbers", testChangedNumbers},
	{"ChangedRulesUsersAndTokens", testChangedCallers},
}

// t1 is when things are removed.
var t1 = t0.Add(time.Hour)

// inUse checks that a removal is refused, and that the error says all of this.
func (f *fixture) inUse(err error, says ...string) {
	f.Helper()
	f.is(err, store.ErrInUse)
	for _, s := range says {
		if err != nil && !strings.Contains(err.Error(), s) {
			f.Errorf("not in %q: %s", err, s)
		}
	}
}

func testRemovedStay(f *fixture) {
	ctx := f.Context()
	c, _, a := f.tenant("Acme", 0)
	_, err := f.s.PostEntry(ctx, store.LedgerEntry{ID: store.NewEntryID(), AccountID: a.ID, At: t0, Kind: store.EntryTopUp, Amount: 5, Author: "test"})
	f.must(err)
	f.inUse(f.s.DeleteAccount(ctx, a.ID, t1), "0.000005 USD")
	_, err = f.s.PostEntry(ctx, store.LedgerEntry{ID: store.NewEntryID(), AccountID: a.ID, At: t0, Kind: store.EntryRefund, Amount: -5, Author: "test"})
	f.must(err)
	f.inUse(f.s.DeleteCustomer(ctx, c.ID, t1), "1 account (Acme)", "remove")
	f.must(f.s.DeleteAccount(ctx, a.ID, t1))
	f.must(f.s.DeleteCustomer(ctx, c.ID, t1))
	f.is(f.s.DeleteAccount(ctx, a.ID, t1), store.ErrNotFound)

	gone := a
	gone.RemovedAt, gone.Blocked = t1, true
	got, err := f.s.Account(ctx, everything, a.ID)
	f.equal(got, err, gone)
	got, err = f.s.AccountByName(ctx, store.Scope{CustomerID: c.ID}, " Acme")
	f.equal(got, err, gone)
	list, err := f.s.ListAccounts(ctx, everything, store.Page{Removed: true})
	f.equal(list, err, []store.Account{gone})
	list, err = f.s.ListAccounts(ctx, everything, store.Page{})
	f.equal(list, err, []store.Account{f.account})
	entries, err := f.s.ListEntries(ctx, everything, a.ID, store.Page{})
	if err != nil || len(entries) != 2 {
		f.Errorf("the ledger of a removed account: %+v, %v", entries, err)
	}
	names, err := f.s.Names(ctx, []string{string(a.ID), string(c.ID), string(f.tariff.ID), "nothing"})
	f.equal(names, err, map[string]string{string(a.ID): "Acme", string(c.ID): "Acme", string(f.tariff.ID): "one"})

	// The name is free, and the removal is undone when it is so again.
	_, err = f.s.RestoreAccount(ctx, a.ID)
	f.inUse(err, "customer")
	other := store.Customer{ID: store.NewCustomerID(), Name: "Acme", CreatedAt: t0}
	f.must(f.s.CreateCustomer(ctx, other))
	named, err := f.s.CustomersNamed(ctx, everything, "Acme")
	f.equal(named, err, []store.Customer{other})
	_, err = f.s.RestoreCustomer(ctx, c.ID)
	f.is(err, store.ErrConflict)
	other.Name = "Acme Ltd"
	renamed, err := f.s.RenameCustomer(ctx, other.ID, other.Name)
	f.equal(renamed, err, other)
	for range 2 { // the second time is a repetition
		back, err := f.s.RestoreCustomer(ctx, c.ID)
		f.equal(back, err, c)
		got, err = f.s.RestoreAccount(ctx, a.ID)
		f.equal(got, err, a)
	}
	_, err = f.s.RenameCustomer(ctx, c.ID, "Acme Ltd")
	f.is(err, store.ErrConflict)
	name := "Acme calls"
	a.Name = name
	got, err = f.s.EditAccount(ctx, everything, a.ID, store.AccountEdit{Name: &name})
	f.equal(got, err, a)
	name = "one"
	_, err = f.s.EditAccount(ctx, everything, a.ID, store.AccountEdit{Name: &name})
	f.is(err, store.ErrConflict)
}

func testUsed(f *fixture) {
	ctx := f.Context()
	n := number("4930111")
	f.must(f.s.CreateAccessNumber(ctx, n))
	for _, name := range []string{"a", "b", "c", "d"} {
		f.createRoom(f.room(name, "", ""))
	}
	f.must(f.s.PutSIPUser(ctx, store.SIPUser{Username: "alice", Realm: "r", AccountID: f.account.ID, HA1MD5: strings.Repeat("a", 32), HA1SHA256: strings.Repeat("b", 64)}))
	f.inUse(f.s.DeleteAccount(ctx, f.account.ID, t1), "4 rooms (a, b, c, …)", "1 SIP user (alice)")
	f.inUse(f.s.DeleteTariff(ctx, f.tariff.ID, t1), "1 account (one)", "another tariff")

	// A number is used by the rooms that only it leads to.
	f.inUse(f.s.DeleteAccessNumber(ctx, n.ID), "4 rooms (a, b, c, …)")
	second := number("4930222")
	stranger, _, _ := f.tenant("two", 0)
	second.CustomerID = stranger.ID
	f.must(f.s.CreateAccessNumber(ctx, second))
	f.inUse(f.s.DeleteAccessNumber(ctx, n.ID), "4 rooms")
	second.CustomerID = ""
	f.must(f.s.UpdateAccessNumber(ctx, second))
	f.must(f.s.DeleteAccessNumber(ctx, n.ID))
	f.is(f.s.DeleteAccessNumber(ctx, n.ID), store.ErrNotFound)

	p := store.Product{ID: store.NewProductID(), Name: "Business", Currency: "USD", Services: []store.ProductService{{Service: store.ServiceConferencing, TariffID: f.tariff.ID}}}
	f.must(f.s.PutProduct(ctx, p))
	f.must(f.editAccount(everything, f.account.ID, store.AccountEdit{ProductID: &p.ID}))
	f.inUse(f.s.DeleteProduct(ctx, p.ID), "1 account (one)")
	f.must(f.editAccount(everything, f.account.ID, store.AccountEdit{ProductID: new(store.ProductID)}))
	f.must(f.s.DeleteProduct(ctx, p.ID))
	f.is(f.s.DeleteProduct(ctx, p.ID), store.ErrNotFound)
}

func testNothingNew(f *fixture) {
	ctx := f.Context()
	c, tariff, a := f.tenant("gone", 0)
	f.must(f.s.DeleteAccount(ctx, a.ID, t1))
	f.must(f.s.DeleteCustomer(ctx, c.ID, t1))
	f.must(f.s.DeleteTariff(ctx, tariff.ID, t1))
	account := f.account
	account.ID, account.Name, account.CustomerID = store.NewAccountID(), "new", c.ID
	f.is(f.s.CreateAccount(ctx, account, "test"), store.ErrNotFound)
	account.CustomerID, account.TariffID = f.customer.ID, tariff.ID
	f.is(f.s.CreateAccount(ctx, account, "test"), store.ErrInvalid)
	r := f.room("new", "", "")
	r.CustomerID, r.AccountID = c.ID, a.ID
	_, err := f.s.CreateRoom(ctx, r, 6)
	f.is(err, store.ErrNotFound)
	n := number("4930111")
	n.CustomerID = c.ID
	f.is(f.s.CreateAccessNumber(ctx, n), store.ErrNotFound)
	f.is(f.s.PutSIPUser(ctx, store.SIPUser{Username: "alice", Realm: "r", AccountID: a.ID, HA1MD5: strings.Repeat("a", 32), HA1SHA256: strings.Repeat("b", 64)}), store.ErrNotFound)
	f.is(f.s.CreateToken(ctx, store.APIToken{ID: store.NewTokenID(), Name: "x", Hash: strings.Repeat("d", 64), Role: store.TokenCustomer, CustomerID: c.ID, CreatedAt: t0}), store.ErrNotFound)
	_, err = f.s.PostEntry(ctx, store.LedgerEntry{ID: store.NewEntryID(), AccountID: a.ID, At: t0, Kind: store.EntryTopUp, Amount: money.Unit, Author: "test"})
	f.is(err, store.ErrNotFound)
	blocked := false
	_, err = f.s.EditAccount(ctx, everything, a.ID, store.AccountEdit{Blocked: &blocked})
	f.is(err, store.ErrClosed)
}

func testRemovedTariffs(f *fixture) {
	ctx := f.Context()
	t := store.Tariff{ID: store.NewTariffID(), Name: "Old", Currency: "USD"}
	f.must(f.s.CreateTariff(ctx, t))
	f.must(f.s.DeleteTariff(ctx, t.ID, t1))
	list, err := f.s.ListTariffs(ctx, store.Page{})
	f.equal(list, err, []store.Tariff{f.tariff})
	gone := t
	gone.RemovedAt = t1
	got, err := f.s.TariffNamed(ctx, "Old")
	f.equal(got, err, gone)
	_, err = f.s.TariffNamed(ctx, "Older")
	f.is(err, store.ErrNotFound)
	got, err = f.s.RestoreTariff(ctx, t.ID)
	f.equal(got, err, t)
	t.Name = "New"
	got, err = f.s.RenameTariff(ctx, t.ID, "New")
	f.equal(got, err, t)
	_, err = f.s.RenameTariff(ctx, t.ID, "one")
	f.is(err, store.ErrConflict)
}

func testChangedNumbers(f *fixture) {
	ctx := f.Context()
	n, other := number("4930111"), number("4930222")
	f.must(f.s.CreateAccessNumber(ctx, n))
	f.must(f.s.CreateAccessNumber(ctx, other))
	n.Number, n.Language, n.CustomerID = "4930333", "de", f.customer.ID
	f.must(f.s.UpdateAccessNumber(ctx, n))
	got, err := f.s.AccessNumberByNumber(ctx, n.Number)
	f.equal(got, err, n)
	got, err = f.s.AccessNumber(ctx, f.own, n.ID)
	f.equal(got, err, n)
	stranger, _, _ := f.tenant("two", 0)
	_, err = f.s.AccessNumber(ctx, store.Scope{CustomerID: stranger.ID}, n.ID)
	f.is(err, store.ErrNotFound)
	got, err = f.s.AccessNumber(ctx, store.Scope{CustomerID: stranger.ID}, other.ID)
	f.equal(got, err, other)
	n.Number = other.Number
	f.is(f.s.UpdateAccessNumber(ctx, n), store.ErrConflict)
	n.ID = store.NewAccessNumberID()
	f.is(f.s.UpdateAccessNumber(ctx, n), store.ErrNotFound)
}

func testChangedCallers(f *fixture) {
	ctx := f.Context()
	r, other := store.CallRule{ID: store.NewRuleID(), Position: 1, Action: store.RuleTrust}, store.CallRule{ID: store.NewRuleID(), Position: 2, Action: store.RuleRefuse}
	f.must(f.s.CreateCallRule(ctx, r))
	f.must(f.s.CreateCallRule(ctx, other))
	r.Position, r.Source = 3, netip.MustParsePrefix("192.0.2.0/24")
	f.must(f.s.UpdateCallRule(ctx, r))
	rules, err := f.s.ListCallRules(ctx)
	f.equal(rules, err, []store.CallRule{other, r})
	r.Position = 2
	f.is(f.s.UpdateCallRule(ctx, r), store.ErrConflict)

	var users []store.SIPUser
	for _, name := range []string{"alice", "bob", "bob"} {
		u := store.SIPUser{Username: name, Realm: "r", AccountID: f.account.ID, HA1MD5: strings.Repeat("a", 32), HA1SHA256: strings.Repeat("b", 64)}
		if len(users) == 2 {
			u.Realm = "s"
		}
		f.must(f.s.PutSIPUser(ctx, u))
		users = append(users, u)
	}
	all, err := f.s.SIPUsersOf(ctx, store.Scope{}, store.Page{})
	f.equal(all, err, users)
	all, err = f.s.SIPUsersOf(ctx, store.Scope{}, store.Page{After: users[1].Address(), Limit: 5})
	f.equal(all, err, users[2:])
	f.must(f.s.DeleteSIPUser(ctx, "r", "bob"))
	f.is(f.s.DeleteSIPUser(ctx, "r", "bob"), store.ErrNotFound)
	all, err = f.s.SIPUsersOf(ctx, store.Scope{}, store.Page{})
	f.equal(all, err, []store.SIPUser{users[0], users[2]})

	token := store.APIToken{ID: store.NewTokenID(), Name: "ops", Hash: strings.Repeat("e", 64), Role: store.TokenOperator, CreatedAt: t0}
	f.must(f.s.CreateToken(ctx, token))
	token.Name, token.ExpiresAt = "night shift", t1
	f.must(f.s.UpdateToken(ctx, token))
	got, err := f.s.TokenByHash(ctx, token.Hash)
	f.equal(got, err, token)
	token.ID = store.NewTokenID()
	f.is(f.s.UpdateToken(ctx, token), store.ErrNotFound)
}
