package contract

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

var trailTests = []test{
	{"ChangesAreEnteredInTheTrail", testChangesAreAudited},
	{"WhatIsNotChangedHasNoEntry", testUnchangedHasNoEntry},
	{"TheTrailCanBeSearched", testTrailSearch},
	{"TheTrailIsForgotten", testTrailForgotten},
}

// note has the arguments of one call to an auditor.
type note struct{ before, after any }

// under returns a context whose auditor appends to notes.
func (f *fixture) under(notes *[]note) context.Context {
	return store.WithAuditor(f.Context(), func(before, after any) (store.TrailEntry, bool) {
		*notes = append(*notes, note{before, after})
		e := f.trailEntry(fmt.Sprintf("%T to %T", before, after), t0)
		e.Fields = []store.FieldChange{{Name: "a", Old: "1", New: "2"}, {Name: "b", Secret: true}}
		return e, true
	})
}

func (f *fixture) trailEntry(operation string, at time.Time) store.TrailEntry {
	return store.TrailEntry{ID: store.NewTrailID(), At: at, CustomerID: f.customer.ID, Operation: operation,
		By: store.Author{Name: "alice", TokenID: store.NewTokenID(), CustomerID: f.customer.ID, Address: "192.0.2.1"}, Node: store.Place{Site: "a", Node: "n1"},
		Object: store.Object{Kind: "room", ID: string(store.NewRoomID()), Name: "Board"}, Refused: 403, Omitted: 7}
}

func (f *fixture) trail(sc store.Scope, filter store.TrailFilter, p store.Page) []store.TrailEntry {
	f.Helper()
	list, err := f.s.ListTrail(f.Context(), sc, filter, p)
	f.must(err)
	return list
}

// Each creation, change and removal is audited once, with its old and new values.
func testChangesAreAudited(f *fixture) {
	var notes []note
	ctx, plain := f.under(&notes), f.Context()
	c := store.Customer{ID: store.NewCustomerID(), Name: "new", CreatedAt: t0}
	tariff := store.Tariff{ID: store.NewTariffID(), Name: "new", Currency: "USD"}
	rate := store.Rate{TariffID: tariff.ID, Service: store.ServiceConferencing, Price: store.Price{PerMinute: money.Unit, First: time.Minute, Next: time.Minute}}
	dearer := rate
	dearer.PerMinute *= 2
	a := store.Account{ID: store.NewAccountID(), CustomerID: c.ID, Name: "new", Currency: "USD", TariffID: tariff.ID, CreatedAt: t0}
	product := store.Product{ID: store.NewProductID(), Name: "new", Currency: "USD", Services: []store.ProductService{{Service: store.ServiceConferencing, TariffID: tariff.ID}}}
	empty := product
	empty.Services = nil
	user := store.SIPUser{Realm: "r", Username: "u", AccountID: a.ID, HA1MD5: strings.Repeat("1", 32), HA1SHA256: strings.Repeat("2", 64)}
	owned := func(u store.SIPUser) store.OwnedUser { return store.OwnedUser{SIPUser: u, CustomerID: a.CustomerID} }
	other := user
	other.HA1MD5 = strings.Repeat("3", 32)
	rule := store.CallRule{ID: store.NewRuleID(), Position: 1, Action: store.RuleTrust}
	token := store.APIToken{ID: store.NewTokenID(), Name: "t", Hash: strings.Repeat("a", 64), Role: store.TokenOperator, CreatedAt: t0}
	number := store.AccessNumber{ID: store.NewAccessNumberID(), Number: "4989", Application: store.ApplicationConference, CodeSpace: "s"}
	webhook := store.Webhook{ID: store.NewWebhookID(), CustomerID: c.ID, URL: "https://example.com/", Secret: "s", CreatedAt: t0}
	var room, renamed store.Room
	var blocked store.Account
	var rotated store.Webhook
	yes := true
	entry := store.LedgerEntry{ID: store.NewEntryID(), AccountID: a.ID, At: t0, Kind: store.EntryTopUp, Amount: money.Unit, Author: "alice"}
	for _, step := range []struct {
		do   func() error
		want func() note
	}{
		{func() error { return f.s.CreateCustomer(ctx, c) }, func() note { return note{nil, c} }},
		{func() error { return f.s.CreateTariff(ctx, tariff) }, func() note { return note{nil, tariff} }},
		{func() error { return f.s.PutRate(ctx, rate) }, func() note { return note{nil, rate} }},
		{func() error { return f.s.PutRate(ctx, dearer) }, func() note { return note{rate, dearer} }},
		{func() error { return f.s.CreateAccount(ctx, a, "alice") }, func() note { return note{nil, a} }},
		{func() (err error) {
			blocked, err = f.s.EditAccount(ctx, everything, a.ID, store.AccountEdit{Blocked: &yes})
			return err
		}, func() note { return note{a, blocked} }},
		{func() (err error) { entry, err = f.s.PostEntry(ctx, entry); return err }, func() note { return note{nil, entry} }},
		{func() error { return f.s.PutProduct(ctx, product) }, func() note { return note{nil, product} }},
		{func() error { return f.s.PutProduct(ctx, empty) }, func() note { return note{product, empty} }},
		{func() error { return f.s.PutSIPUser(ctx, user) }, func() note { return note{nil, owned(user)} }},
		{func() error { return f.s.PutSIPUser(ctx, other) }, func() note { return note{owned(user), owned(other)} }},
		{func() error { return f.s.CreateCallRule(ctx, rule) }, func() note { return note{nil, rule} }},
		{func() error { return f.s.DeleteCallRule(ctx, rule.ID) }, func() note { return note{rule, nil} }},
		{func() error { return f.s.CreateToken(ctx, token) }, func() note { return note{nil, token} }},
		{func() error { return f.s.DeleteToken(ctx, token.ID) }, func() note { return note{token, nil} }},
		{func() error { return f.s.CreateAccessNumber(ctx, number) }, func() note { return note{nil, number} }},
		{func() error { return f.s.CreateWebhook(ctx, webhook) }, func() note { return note{nil, webhook} }},
		{func() (err error) {
			rotated, err = f.s.RotateSecret(ctx, everything, webhook.ID, "new", t0, t0)
			return err
		}, func() note { return note{webhook, rotated} }},
		{func() error { return f.s.DeleteWebhook(ctx, everything, webhook.ID) }, func() note { return note{rotated, nil} }},
		{func() (err error) { room, err = f.s.CreateRoom(ctx, f.room("new", "", ""), 6); return err }, func() note { return note{nil, room} }},
		{func() (err error) {
			renamed = room
			renamed.Name = "other"
			renamed, err = f.s.UpdateRoom(ctx, everything, renamed)
			return err
		}, func() note { return note{room, renamed} }},
		{func() error { return f.s.DeleteRoom(ctx, everything, room.ID) }, func() note { return note{renamed, nil} }},
		{func() error { return f.s.DeleteRate(ctx, rate) }, func() note { return note{dearer, nil} }},
	} {
		notes = nil
		f.must(step.do())
		f.equal(notes, nil, []note{step.want()})
		if entered := f.trail(everything, store.TrailFilter{Operation: fmt.Sprintf("%T to %T", notes[0].before, notes[0].after)}, store.Page{}); len(entered) != 1 ||
			len(entered[0].Fields) != 2 || !entered[0].Fields[1].Secret {
			f.Errorf("%T to %T: %+v", notes[0].before, notes[0].after, entered)
		}
	}
	n := len(f.trail(everything, store.TrailFilter{}, store.Page{}))
	f.must(f.s.CreateTariff(plain, store.Tariff{ID: store.NewTariffID(), Name: "without a clerk", Currency: "USD"}))
	if after := len(f.trail(everything, store.TrailFilter{}, store.Page{})); after != n {
		f.Errorf("%d entries, then %d", n, after)
	}
}

// Refused and repeated changes leave no entry.
func testUnchangedHasNoEntry(f *fixture) {
	var notes []note
	ctx := f.under(&notes)
	room := f.createRoom(f.room("a", "", ""))
	stale := room
	stale.Version = 9
	_, err := f.s.UpdateRoom(ctx, everything, stale)
	f.is(err, store.ErrVersion)
	taken := f.room("b", room.GuestCode, "")
	_, err = f.s.CreateRoom(ctx, taken, 6)
	f.is(err, store.ErrConflict)
	f.must(f.s.CreateCustomer(ctx, f.customer))
	f.is(f.s.DeleteRoom(ctx, store.Scope{CustomerID: "another"}, room.ID), store.ErrNotFound)
	f.is(f.s.DeleteToken(ctx, "nothing"), store.ErrNotFound)
	f.is(f.s.DeleteCallRule(ctx, "nothing"), store.ErrNotFound)
	f.is(f.s.DeleteWebhook(ctx, everything, "nothing"), store.ErrNotFound)
	f.is(f.s.DeleteRate(ctx, store.Rate{TariffID: "nothing"}), store.ErrNotFound)
	ctx = store.WithAuditor(f.Context(), func(before, after any) (store.TrailEntry, bool) { return store.TrailEntry{}, true })
	if err := f.s.CreateTariff(ctx, store.Tariff{ID: store.NewTariffID(), Name: "unsaid", Currency: "USD"}); err == nil {
		f.Error("a change was made whose entry cannot be kept")
	}
	if _, err := f.s.TariffNamed(f.Context(), "unsaid"); !errors.Is(err, store.ErrNotFound) {
		f.Errorf("it is there: %v", err)
	}
	if list := f.trail(everything, store.TrailFilter{}, store.Page{}); len(list) != 0 {
		f.Errorf("%+v", list)
	}
}

func testTrailSearch(f *fixture) {
	var all []store.TrailEntry
	for i := range 20 {
		e := f.trailEntry("edit-room", t0.Add(time.Duration(i/2)*time.Second)) // two at each instant
		switch {
		case i%4 == 1:
			e.CustomerID, e.By.Name = "another", "bob"
		case i%4 == 2:
			e.Operation, e.Object.Name = "drain-node", "n1"
		}
		all = append(all, e)
		f.must(f.s.PutTrailEntry(f.Context(), e))
		f.must(f.s.PutTrailEntry(f.Context(), e))
	}
	one := all[4]
	for name, c := range map[string]struct {
		scope  store.Scope
		filter store.TrailFilter
		want   int
	}{
		"all":          {everything, store.TrailFilter{}, 20},
		"own":          {f.own, store.TrailFilter{}, 15},
		"nobody's":     {store.Scope{CustomerID: "nobody"}, store.TrailFilter{}, 0},
		"who":          {everything, store.TrailFilter{Who: "bob"}, 5},
		"who of own":   {f.own, store.TrailFilter{Who: "bob"}, 0},
		"token":        {everything, store.TrailFilter{Who: string(one.By.TokenID)}, 1},
		"object":       {everything, store.TrailFilter{Object: one.Object.ID}, 1},
		"object named": {everything, store.TrailFilter{Object: " Board "}, 15},
		"operation":    {everything, store.TrailFilter{Operation: "drain-node"}, 5},
		"from":         {everything, store.TrailFilter{From: t0.Add(8 * time.Second)}, 4},
		"to":           {everything, store.TrailFilter{To: t0.Add(time.Second)}, 2},
		"several":      {f.own, store.TrailFilter{Who: "alice", Operation: "drain-node", From: t0, To: t0.Add(5 * time.Second)}, 2},
	} {
		if list := f.trail(c.scope, c.filter, store.Page{}); len(list) != c.want {
			f.Errorf("%s: %d entries, want %d", name, len(list), c.want)
		}
	}
	f.equal(f.trail(everything, store.TrailFilter{Object: one.Object.ID}, store.Page{}), nil, []store.TrailEntry{one})
	for _, newest := range []bool{false, true} {
		page, seen := store.Page{Limit: 3, Newest: newest}, map[store.TrailID]bool{}
		for {
			list := f.trail(everything, store.TrailFilter{}, page)
			for _, e := range list {
				seen[e.ID] = true
				page.After = e.Cursor()
			}
			if len(list) < page.Limit {
				break
			}
		}
		if len(seen) != 20 {
			f.Errorf("in pages, newest first %v: %d entries", newest, len(seen))
		}
	}
	if list := f.trail(everything, store.TrailFilter{}, store.Page{Newest: true, Limit: 1}); len(list) != 1 || !list[0].At.Equal(all[19].At) {
		f.Errorf("the newest: %+v", list)
	}
	_, err := f.s.ListTrail(f.Context(), everything, store.TrailFilter{}, store.Page{After: string(one.ID)})
	f.is(err, store.ErrInvalid)
}

func testTrailForgotten(f *fixture) {
	for i := range 3 {
		f.must(f.s.PutTrailEntry(f.Context(), f.trailEntry("x", t0.Add(time.Duration(i)*time.Hour))))
	}
	for _, step := range []struct {
		before time.Time
		want   int
	}{{t0, 0}, {t0.Add(2 * time.Hour), 2}, {t0.Add(2 * time.Hour), 0}} {
		n, err := f.s.Retention().ForgetTrail(f.Context(), step.before)
		f.equal(n, err, step.want)
	}
	if n := len(f.trail(everything, store.TrailFilter{}, store.Page{})); n != 1 {
		f.Errorf("%d are left", n)
	}
}
