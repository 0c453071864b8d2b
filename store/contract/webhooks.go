package contract

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

var webhookTests = []test{
	{"Webhooks", testWebhooks},
	{"ALowBalanceIsToldOnce", testLowBalance},
	{"ParallelSettlementsTellOnce", testParallelLowBalance},
	{"EventsAreClaimedByOne", testClaims},
	{"AttemptsEnd", testAttempts},
	{"SecretsAreRotated", testSecrets},
}

// webhook is one of the fixture's customer.
func (f *fixture) webhook(url string, events ...store.EventType) store.Webhook {
	f.Helper()
	w := store.Webhook{ID: store.NewWebhookID(), CustomerID: f.customer.ID, URL: url, Secret: "whsec_c2VjcmV0", Events: events, CreatedAt: t0}
	f.must(f.s.CreateWebhook(f.Context(), w))
	return w
}

// events are the events of a webhook.
func (f *fixture) events(w store.Webhook) []store.Event {
	f.Helper()
	events, err := f.s.ListEvents(f.Context(), f.own, w.ID, store.Page{Limit: 1000})
	f.must(err)
	return events
}

func (f *fixture) warnBelow(below string) {
	f.Helper()
	amount := money.MustParse(below)
	f.must(f.editAccount(f.own, f.account.ID, store.AccountEdit{Settings: func(a *store.Account) { a.LowBalance = &amount }}))
}

func testWebhooks(f *fixture) {
	ctx := f.Context()
	other, _, _ := f.tenant("two", 0)
	foreign := store.Scope{CustomerID: other.ID}
	w := f.webhook("https://example.com/a", store.EventLowBalance)
	f.must(f.s.CreateWebhook(ctx, w)) // a repetition
	all := f.webhook("https://example.com/b")
	got, err := f.s.ListWebhooks(ctx, f.own, store.Page{})
	f.equal(got, err, []store.Webhook{w, all})
	got, err = f.s.ListWebhooks(ctx, foreign, store.Page{})
	f.equal(len(got), err, 0)
	_, err = f.s.ListEvents(ctx, foreign, w.ID, store.Page{})
	f.is(err, store.ErrNotFound)
	_, err = f.s.TestWebhook(ctx, foreign, w.ID, t0)
	f.is(err, store.ErrNotFound)
	f.is(f.s.DeleteWebhook(ctx, foreign, w.ID), store.ErrNotFound)
	f.is(f.editAccount(foreign, f.account.ID, store.AccountEdit{Settings: func(a *store.Account) { a.LowBalance = nil }}), store.ErrNotFound)
	e, err := f.s.TestWebhook(ctx, f.own, w.ID, t0)
	f.must(err)
	f.equal(f.events(w), nil, []store.Event{e})
	for range 19 {
		_, err = f.s.TestWebhook(ctx, f.own, w.ID, t0)
		f.must(err)
	}
	_, err = f.s.TestWebhook(ctx, f.own, w.ID, t0)
	f.is(err, store.ErrInUse)
	f.must(f.s.DeleteWebhook(ctx, f.own, w.ID)) // with what it was told
	f.is(f.s.DeleteWebhook(ctx, f.own, w.ID), store.ErrNotFound)
	for range store.MaxWebhooks - 1 {
		f.webhook("https://example.com/c")
	}
	w.ID = store.NewWebhookID()
	f.is(f.s.CreateWebhook(ctx, w), store.ErrInvalid)
	for _, bad := range []string{"", "ftp://example.com", "https://", "https://user:password@example.com/", "example.com"} {
		w.URL, w.CustomerID = bad, other.ID
		f.is(f.s.CreateWebhook(ctx, w), store.ErrInvalid)
	}
}

func testLowBalance(f *fixture) {
	ctx := f.Context()
	w, deaf := f.webhook("https://example.com/a", store.EventLowBalance), f.webhook("https://example.com/b")
	spend := map[string]func(money.Amount){
		"entry": func(a money.Amount) {
			_, err := f.s.PostEntry(ctx, store.LedgerEntry{ID: store.NewEntryID(), AccountID: f.account.ID, At: t0, Kind: store.EntryAdjustment, Amount: -a, Reason: "test", Author: "ann"})
			f.must(err)
		},
		"stay": func(a money.Amount) {
			x := f.begun("stay " + string(store.NewRoomID()))
			x.Amount = a
			for range 2 { // a repetition
				f.settle(x)
			}
		},
		"batch": func(a money.Amount) {
			first, second, third := f.begun("a "+string(store.NewRoomID())), f.begun("b "+string(store.NewRoomID())), f.begun("c "+string(store.NewRoomID()))
			first.Amount, second.Amount, third.Amount = 0, a-1, 1
			for range 2 {
				f.must(f.s.Deliver(ctx, store.Batch{Ends: []store.XDR{first, second, third}}))
			}
		},
	}
	spend["entry"](80 * money.Unit) // 20 are left, and nobody wants to know
	f.warnBelow("10.00")
	want := 0
	for name, use := range spend {
		use(10 * money.Unit) // not below yet
		if n := len(f.events(w)); n != want {
			f.Fatalf("%s: told of a balance that is not below: %d events, want %d", name, n, want)
		}
		use(money.Unit)
		use(money.Unit)
		want++
		events := f.events(w)
		if len(events) != want || len(f.events(deaf)) != want {
			f.Fatalf("%s: %d events, want %d", name, len(events), want)
		}
		var data store.LowBalance
		f.must(json.Unmarshal(events[want-1].Data, &data))
		f.equal(data, nil, store.LowBalance{AccountID: f.account.ID, AccountName: f.account.Name, Balance: 9 * money.Unit, Threshold: 10 * money.Unit, Currency: "USD", Funds: 9 * money.Unit})
		spend["entry"](-12 * money.Unit)
	}
	f.must(f.editAccount(f.own, f.account.ID, store.AccountEdit{Settings: func(a *store.Account) { a.LowBalance = nil }}))
	spend["entry"](50 * money.Unit)
	if n := len(f.events(w)); n != want {
		f.Errorf("told without a threshold: %d events", n)
	}
	f.consistent(f.account.ID)
}

// begun is the record of a stay in a room of its own that has begun and may end.
func (f *fixture) begun(room string) store.XDR {
	f.Helper()
	p := f.participant(f.open(room))
	f.must(f.s.BeginStay(f.Context(), p, 0))
	return record(p, 1)
}

func testParallelLowBalance(f *fixture) {
	w := f.webhook("https://example.com/")
	const stays = 50
	f.warnBelow("80.00")
	c := f.open("a")
	records := make([]store.XDR, stays)
	for i := range records {
		p := f.participant(c)
		f.must(f.s.BeginStay(f.Context(), p, money.Unit))
		records[i] = record(p, 1)
		records[i].Amount = money.Unit
	}
	parallel(stays, func(i int) {
		var err error
		if i%2 == 0 {
			_, err = f.s.SettleStay(f.Context(), records[i])
		} else {
			err = f.s.Deliver(f.Context(), store.Batch{Ends: []store.XDR{records[i], records[i-1]}})
		}
		if err != nil {
			f.Error(err)
		}
	})
	if events := f.events(w); len(events) != 1 {
		f.Errorf("%d events, want 1: %+v", len(events), events)
	}
	f.consistent(f.account.ID)
}

func testClaims(f *fixture) {
	ctx := f.Context()
	a, b := f.webhook("https://a.example/1"), f.webhook("https://B.example:8443/1")
	again := f.webhook("https://a.example/2")
	for _, w := range []store.Webhook{a, again, b, a} {
		_, err := f.s.TestWebhook(ctx, f.own, w.ID, t0)
		f.must(err)
	}
	lease := t0.Add(time.Minute)
	claim := func(now time.Time, busy ...store.Lane) (got []string) {
		due, err := f.s.ClaimEvents(ctx, now, now.Add(time.Minute), busy, 10)
		f.must(err)
		for _, e := range due {
			got = append(got, fmt.Sprint(e.URL, " ", e.Destination, " ", e.Attempts))
		}
		return got
	}
	atA := store.Lane{CustomerID: a.CustomerID, Destination: "a.example"}
	f.equal(claim(t0.Add(-time.Second)), nil, []string(nil))
	neighbour, _, _ := f.tenant("two", 0)
	theirs := a
	theirs.ID, theirs.CustomerID, theirs.URL = store.NewWebhookID(), neighbour.ID, "https://a.example/theirs"
	f.must(f.s.CreateWebhook(ctx, theirs))
	event, err := f.s.TestWebhook(ctx, everything, theirs.ID, t0)
	f.must(err)
	f.equal(claim(t0, atA, store.Lane{CustomerID: a.CustomerID}), nil, []string{"https://a.example/theirs a.example 1"})
	f.must(f.s.EndAttempt(ctx, store.Attempt{Event: event.ID, Number: 1, At: t0}))
	f.equal(claim(t0, atA), nil, []string{"https://B.example:8443/1 b.example:8443 1"})
	f.equal(claim(t0), nil, []string{"https://a.example/1 a.example 1"}) // one for each destination
	f.equal(claim(t0), nil, []string{"https://a.example/2 a.example 1"})
	f.equal(claim(t0), nil, []string{"https://a.example/1 a.example 1"})
	f.equal(claim(t0), nil, []string(nil))
	f.equal(claim(lease, atA), nil, []string{"https://B.example:8443/1 b.example:8443 2"}) // nobody has said how it went
	claimed := make([]int, 20)
	for range 5 {
		_, err := f.s.TestWebhook(ctx, f.own, b.ID, t0)
		f.must(err)
	}
	parallel(len(claimed), func(i int) {
		due, err := f.s.ClaimEvents(ctx, t0, lease, nil, 10)
		if err != nil {
			f.Error(err)
		}
		claimed[i] = len(due)
	})
	sum := 0
	for _, n := range claimed {
		sum += n
	}
	for len(claim(t0)) > 0 {
		sum++
	}
	f.equal(sum, nil, 5)
}

func testAttempts(f *fixture) {
	ctx := f.Context()
	w := f.webhook("https://example.com/")
	e, err := f.s.TestWebhook(ctx, f.own, w.ID, t0)
	f.must(err)
	attempt := func(now time.Time, end store.Attempt) {
		f.Helper()
		due, err := f.s.ClaimEvents(ctx, now, now.Add(time.Minute), nil, 10)
		if err != nil || len(due) != 1 || !slices.Equal(due[0].Secrets, []string{w.Secret}) {
			f.Fatalf("%+v, %v", due, err)
		}
		end.Event, end.Number, end.At = e.ID, due[0].Attempts, now
		f.must(f.s.EndAttempt(ctx, end))
	}
	next := t0.Add(time.Hour)
	attempt(t0, store.Attempt{Error: "refused", Next: next})
	e.Attempts, e.DueAt, e.Error = 1, next, "refused"
	f.equal(f.events(w), nil, []store.Event{e})
	f.must(f.s.EndAttempt(ctx, store.Attempt{Event: e.ID, Number: 0, At: next, Error: "late"})) // of another's, whose time was over
	f.equal(f.events(w), nil, []store.Event{e})
	attempt(next, store.Attempt{Error: "given up"})
	e.Attempts, e.DueAt, e.EndedAt, e.Error = 2, time.Time{}, next, "given up"
	f.equal(f.events(w), nil, []store.Event{e})
	f.must(f.s.EndAttempt(ctx, store.Attempt{Event: e.ID, Number: 2, At: next.Add(1), Error: "x", Next: next}))
	f.equal(f.events(w), nil, []store.Event{e})

	given := e
	e, err = f.s.TestWebhook(ctx, f.own, w.ID, next)
	f.must(err)
	f.must(f.s.EndAttempt(ctx, store.Attempt{Event: e.ID, Number: 7, At: next})) // delivered, whoever did it
	e.DueAt, e.EndedAt = time.Time{}, next
	f.equal(f.events(w), nil, []store.Event{given, e})
	for _, step := range []struct {
		before time.Time
		want   int
	}{{next, 0}, {next.Add(time.Second), 2}} {
		n, err := f.s.ForgetEvents(ctx, step.before)
		f.equal(n, err, step.want)
	}
	f.equal(len(f.events(w)), nil, 0)
}

func testSecrets(f *fixture) {
	ctx := f.Context()
	w := f.webhook("https://example.com/")
	rotate := func(secret string, after, valid time.Duration) error {
		f.Helper()
		now := t0.Add(after)
		got, err := f.s.RotateSecret(ctx, f.own, w.ID, secret, now, now.Add(valid))
		if err == nil {
			w = got
			list, err := f.s.ListWebhooks(ctx, f.own, store.Page{})
			f.equal(list, err, []store.Webhook{w})
		}
		return err
	}
	signs := func(after time.Duration, want ...string) {
		f.Helper()
		now := t0.Add(after)
		_, err := f.s.TestWebhook(ctx, f.own, w.ID, now)
		f.must(err)
		due, err := f.s.ClaimEvents(ctx, now, now.Add(time.Hour), nil, 1)
		if err != nil || len(due) != 1 || !slices.Equal(due[0].Secrets, want) {
			f.Errorf("%+v, %v, want %q", due, err, want)
		}
	}
	first := w.Secret
	f.must(rotate("b", 0, time.Hour))
	f.must(rotate("b", 0, time.Hour)) // a repetition
	signs(59*time.Minute, "b", first)
	f.must(rotate("c", 59*time.Minute, 2*time.Hour))
	signs(59*time.Minute, "c", "b", first)
	signs(time.Hour, "c", "b")
	f.must(rotate("d", time.Hour, time.Hour))
	f.must(rotate("e", time.Hour, time.Hour))
	f.is(rotate("f", time.Hour, time.Hour), store.ErrInUse) // three of before are valid
	f.must(rotate("g", time.Hour, 0))
	signs(time.Hour, "g")
	f.is(rotate("", time.Hour, 0), store.ErrInvalid)
	_, err := f.s.RotateSecret(ctx, store.Scope{CustomerID: "another"}, w.ID, "x", t0, t0)
	f.is(err, store.ErrNotFound)
}
