package contract

import (
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

var retentionTests = []test{
	{"RetentionPeriodsAreStored", testPeriods},
	{"RetentionNeedsTheCurrentLease", testPruningLease},
	{"RetentionSparesWhatIsOnHold", testHolds},
	{"RetentionOfTracesIsByCustomer", testTraceRetention},
	{"RetentionBoundsUnauthorizedRequests", testUnauthorizedBound},
	{"RetentionOfHistoriesSparesWhatIsOpen", testHistoryRetention},
	{"RetentionAnonymizesUsageAndKeepsTheBooks", testUsageRetention},
	{"RetentionTakesLateRecords", testRecordsOfPrunedRows},
	{"RetentionReachesWebhookDeliveries", testDeliveryRetention},
}

func daysLater(n int) time.Time { return t0.AddDate(0, 0, n) }

func setPeriods(f *fixture, p store.Periods) {
	f.Helper()
	f.must(failure(f.s.Retention().EditPeriods(f.Context(), p.CustomerID, func(stored *store.Periods) { *stored = p })))
}

// expiry is that of a node that has started at t0.
func expiry(f *fixture, now time.Time) store.Expiry {
	f.Helper()
	r := f.s.Retention()
	lease, err := r.Lease(f.Context())
	f.must(err)
	lease, err = r.Claim(f.Context(), lease, "n1", t0)
	f.must(err)
	e, err := r.Expiry(f.Context(), lease, now)
	f.must(err)
	e.Now = now // whatever the server's date is
	return e
}

// prunes runs a pass so many days after t0, and checks its count.
func prunes(f *fixture, kind store.Expirable, day, want int) {
	f.Helper()
	e, sweep, total := expiry(f, daysLater(day)), f.s.Retention().Sweep(kind), 0
	for {
		n, done, err := sweep(f.Context(), e)
		f.must(err)
		total += n
		if done {
			break
		}
	}
	if total != want {
		f.Errorf("%d %s pruned on day %d, want %d", total, kind, day, want)
	}
}

// traced records a call of one second with a step.
func traced(f *fixture, at time.Time, change func(*store.Call)) store.Call {
	f.Helper()
	c := f.call(at)
	c.EndedAt, c.User = at.Add(time.Second), store.NoUser
	if change != nil {
		change(&c)
	}
	f.must(f.s.Deliver(f.Context(), store.Batch{Calls: []store.Call{c}, Steps: stepOf(c.ID, 1)}))
	return c
}

func stepOf(c store.CallID, seq int64) []store.CallStep {
	return []store.CallStep{{CallID: c, Seq: seq, At: t0, Step: "invite", Outcome: "ok"}}
}

func eventOf(c store.ConferenceID, seq int64) []store.ConferenceEvent {
	return []store.ConferenceEvent{{ConferenceID: c, Seq: seq, At: t0, Kind: "joined"}}
}

func hasCalls(f *fixture, want ...store.Call) {
	f.Helper()
	got, _, err := f.s.SearchCalls(f.Context(), everything, store.CallFilter{}, store.Page{})
	f.equal(got, err, want)
}

func testPeriods(f *fixture) {
	ctx, r := f.Context(), f.s.Retention()
	own := store.Periods{CustomerID: f.customer.ID, Traces: 1, Histories: store.Forever, UsageRecords: 3, VoiceMail: 4}
	for _, want := range []store.Periods{{Traces: 9}, {Traces: 5, Unauthorized: 6, MaxUnauthorized: 7}, own} {
		setPeriods(f, want)
		got, err := r.Periods(ctx, want.CustomerID)
		f.equal(got, err, want)
	}
	f.is(failure(r.EditPeriods(ctx, own.CustomerID, func(p *store.Periods) { p.Traces = -2 })), store.ErrInvalid)
	f.is(failure(r.EditPeriods(ctx, "", func(p *store.Periods) { p.Unauthorized = store.Forever })), store.ErrInvalid)
	f.is(failure(r.EditPeriods(ctx, store.NewCustomerID(), func(*store.Periods) {})), store.ErrNotFound)
	list, err := r.ListPeriods(ctx, store.Page{})
	f.equal(list, err, []store.Periods{own})
	setPeriods(f, store.Periods{CustomerID: own.CustomerID})
	list, err = r.ListPeriods(ctx, store.Page{})
	f.equal(len(list), err, 0)
}

func testPruningLease(f *fixture) {
	ctx, r, call := f.Context(), f.s.Retention(), traced(f, t0, nil)
	refuses := func(e store.Expiry) {
		f.Helper()
		_, _, err := r.Sweep(store.ExpireTraces)(ctx, e)
		f.is(err, store.ErrVersion)
		hasCalls(f, call)
	}
	setPeriods(f, store.Periods{Traces: 1})
	e := expiry(f, daysLater(2))
	f.equal(f.race(4, store.ErrVersion, func(i int) error { return failure(r.Claim(ctx, e.Lease, name("node", i), e.Now)) }), nil, 1)
	refuses(e)
	e = expiry(f, daysLater(2))
	f.equal(e.Lease.Since, nil, t0)
	setPeriods(f, store.Periods{Traces: 10})
	refuses(e)
}

func testHolds(f *fixture) {
	ctx, r := f.Context(), f.s.Retention()
	holds := []store.Hold{{ID: store.NewHoldID(), CustomerID: f.customer.ID, Reason: "dispute", CreatedAt: t0},
		{ID: store.NewHoldID(), Notations: []string{"+4930123456", "030123456"}, Reason: "traceback", CreatedAt: t0}}
	ofCustomer := traced(f, t0, func(c *store.Call) { c.CustomerID = f.customer.ID })
	toNumber := traced(f, t0, func(c *store.Call) { c.To = "*67030123456" })
	traced(f, t0, nil)
	setPeriods(f, store.Periods{Traces: 1, Histories: 1})
	before := expiry(f, daysLater(2))
	for _, h := range holds {
		f.must(r.AddHold(ctx, h))
	}
	f.is(r.AddHold(ctx, store.Hold{ID: store.NewHoldID(), CustomerID: store.NewCustomerID(), Reason: "dispute"}), store.ErrNotFound)
	list, err := r.ListHolds(ctx)
	f.equal(list, err, holds)
	_, _, err = r.Sweep(store.ExpireTraces)(ctx, before)
	f.is(err, store.ErrVersion)
	prunes(f, store.ExpireTraces, 2, 1)
	prunes(f, store.ExpireHistories, 2, 0)
	hasCalls(f, ofCustomer, toNumber)
	f.must(r.RemoveHold(ctx, holds[0].ID))
	f.is(r.RemoveHold(ctx, holds[0].ID), store.ErrNotFound)
	prunes(f, store.ExpireTraces, 2, 1)
	hasCalls(f, toNumber)
}

func testTraceRetention(f *fixture) {
	other, _, _ := f.tenant("two", 0)
	of := func(id store.CustomerID) func(*store.Call) { return func(c *store.Call) { c.CustomerID = id } }
	open := traced(f, t0, func(c *store.Call) { c.CustomerID, c.EndedAt = f.customer.ID, time.Time{} })
	long := traced(f, t0, func(c *store.Call) { c.CustomerID, c.EndedAt = f.customer.ID, daysLater(5) })
	traced(f, t0, of(f.customer.ID))
	traced(f, t0, nil)
	held, young := traced(f, t0, of(other.ID)), traced(f, daysLater(5), of(f.customer.ID))
	prunes(f, store.ExpireTraces, 9999, 0)
	setPeriods(f, store.Periods{Traces: 7})
	setPeriods(f, store.Periods{CustomerID: other.ID, Traces: store.Forever})
	prunes(f, store.ExpireTraces, 7, 0)
	prunes(f, store.ExpireTraces, 8, 2)
	hasCalls(f, open, long, held, young)
	setPeriods(f, store.Periods{CustomerID: f.customer.ID, Traces: 1})
	prunes(f, store.ExpireTraces, 8, 2)
	prunes(f, store.ExpireTraces, 32, 1) // nobody has reported its end
	hasCalls(f, held)
}

func testUnauthorizedBound(f *fixture) {
	kept := []store.Call{
		traced(f, daysLater(-1), nil), // before the upgrade
		traced(f, t0, func(c *store.Call) { c.CustomerID = f.customer.ID }),
		traced(f, t0, func(c *store.Call) { c.User = "bob" }),
		traced(f, t0, func(c *store.Call) { c.Direction = "out" }),
		traced(f, t0, func(c *store.Call) { c.EndedAt = time.Time{} }),
	}
	var flood []store.Call
	for i := range 5 {
		flood = append(flood, traced(f, t0.Add(time.Duration(i)*time.Second), nil))
	}
	prunes(f, store.ExpireUnauthorized, 30, 0)
	setPeriods(f, store.Periods{MaxUnauthorized: 2})
	prunes(f, store.ExpireUnauthorized, 1, 3)
	hasCalls(f, append(kept, flood[3:]...)...)
	prunes(f, store.ExpireUnauthorized, 31, 2)
	hasCalls(f, kept...)
	setPeriods(f, store.Periods{Unauthorized: 30})
	prunes(f, store.ExpireUnauthorized, 31, 1)
	hasCalls(f, kept[1:]...)
}

// attended records a conference of an hour with an event and an open stay.
func attended(f *fixture, c store.Conference) store.Participant {
	f.Helper()
	p := f.participant(c)
	p.Opened = &c
	f.must(f.s.Deliver(f.Context(), store.Batch{Opened: []store.Conference{c}, Events: eventOf(c.ID, 1),
		Stays:  []store.PromisedStay{{Participant: p, Total: money.Unit}},
		Closed: []store.ConferenceEnd{{ID: c.ID, At: t0.Add(time.Hour), Reason: "empty"}}}))
	return p
}

// twoParties returns a conference whose room is not stored.
func twoParties(f *fixture) store.Conference {
	return f.conference(f.room("alice to 1866", "", ""), 1)
}

func testHistoryRetention(f *fixture) {
	ctx := f.Context()
	running, unsettled := f.open("running"), attended(f, f.open("unsettled"))
	past, pair, unanswered := attended(f, f.open("past")), attended(f, twoParties(f)), f.participant(running)
	f.settle(record(past, 1))
	f.settle(record(pair, 1))
	unanswered.ConferenceID, unanswered.CalledOut, unanswered.Rate.Service = "", true, store.ServiceOutgoing
	f.must(f.s.RefuseStay(ctx, unanswered))
	setPeriods(f, store.Periods{Histories: 7})
	for day, want := range []int{0, 1, 0} {
		prunes(f, store.ExpireHistories, 7+day, 2*want)
		prunes(f, store.ExpireStays, 7+day, want)
	}
	for _, p := range []store.Participant{past, pair, unanswered} {
		f.is(failure(f.s.Conference(ctx, everything, p.ConferenceID)), store.ErrNotFound)
		got, err := f.s.Participant(ctx, everything, p.ID)
		f.equal(got.Caller+got.Called, err, "")
	}
	for room, want := range map[store.RoomID]uint64{past.RoomID: 1, pair.RoomID: 0} {
		epoch, err := f.s.RoomEpoch(ctx, room)
		f.equal(epoch, err, want)
	}
	x, err := f.s.XDR(ctx, everything, past.ID)
	f.equal(x, err, record(past, 1))
	f.settle(record(unsettled, 1))
	prunes(f, store.ExpireHistories, 9999, 1)
	got, err := f.s.Conference(ctx, everything, running.ID)
	f.equal(got, err, running)
	f.consistent(f.account.ID)
}

func provisional(x store.XDR) store.XDR {
	x.Provisional, x.Cause = true, store.CauseNodeFailure
	return x
}

func testUsageRetention(f *fixture) {
	ctx := f.Context()
	inRoom, pair, young := attended(f, f.open("a")), attended(f, twoParties(f)), attended(f, f.open("b"))
	young.Caller, young.JoinedAt = "carol", daysLater(5)
	for _, x := range []store.XDR{record(inRoom, 1), provisional(record(pair, 2)), record(pair, 3), record(young, 1)} {
		f.settle(x)
	}
	sums := func() []any {
		totals, err := f.s.LedgerTotals(ctx, f.own, t0, daysLater(30))
		f.must(err)
		revenue, err := f.s.Revenue(ctx, everything, t0, daysLater(30), true)
		f.must(err)
		byKind := map[store.EntrySum]bool{}
		for _, sum := range totals[0].Sums {
			byKind[sum] = true
		}
		return []any{totals[0].Closing, byKind, revenue}
	}
	before := sums()
	want, err := f.s.NewXDRs(ctx, everything, store.XDRFilter{}, store.Page{})
	f.equal(len(want), err, 3)
	setPeriods(f, store.Periods{UsageRecords: 7})
	for day, want := range []int{0, 2, 0} {
		prunes(f, store.ExpireUsageRecords, 7+day, want)
	}
	f.settle(record(inRoom, 1)) // a replay
	want[0].Caller, want[0].Called, want[1].Caller, want[1].Called, want[1].RoomName = "", "", "", "", ""
	for i, cursor := range []store.ParticipantID{"", inRoom.ID, pair.ID} {
		got, err := f.s.NewXDRs(ctx, everything, store.XDRFilter{}, store.Page{After: string(cursor)})
		f.equal(got, err, want[i:])
	}
	entries, err := f.s.ListEntries(ctx, everything, f.account.ID, store.Page{})
	f.equal(len(entries), err, 5)
	for _, e := range entries {
		if e.Reason == "" || strings.Contains(e.Reason, "alice") {
			f.Errorf("the reason of a %s entry is %q", e.Kind, e.Reason)
		}
	}
	f.equal(sums(), nil, before)
	f.consistent(f.account.ID)
}

func testRecordsOfPrunedRows(f *fixture) {
	ctx, c := f.Context(), f.open("a")
	call, p := traced(f, t0, nil), attended(f, c)
	f.settle(provisional(record(p, 1)))
	setPeriods(f, store.Periods{Traces: 1, Histories: 1, UsageRecords: 1})
	for _, kind := range []store.Expirable{store.ExpireTraces, store.ExpireHistories, store.ExpireUsageRecords} {
		prunes(f, kind, 2, 1)
	}
	young, offline := traced(f, daysLater(2), nil), f.participant(c)
	f.must(f.s.AppendCallSteps(ctx, append(stepOf(call.ID, 2), stepOf(young.ID, 2)...)))
	_, steps, err := f.s.Call(ctx, everything, young.ID)
	f.equal(len(steps), err, 2)
	f.must(f.s.AppendConferenceEvents(ctx, eventOf(c.ID, 2)))
	f.must(f.s.CloseConference(ctx, c.ID, t0, "empty"))
	f.is(f.s.AppendCallSteps(ctx, stepOf(store.NewCallID(), 1)), store.ErrNotFound)
	f.is(f.s.AppendConferenceEvents(ctx, eventOf(store.NewConferenceID(), 1)), store.ErrNotFound)
	f.must(f.s.SetParticipantRole(ctx, p.ID, store.RoleModerator, false))
	for _, stay := range []store.Participant{offline, p, p} { // p brings its conference back
		f.must(f.s.RecordStay(ctx, stay, money.Unit))
		f.settle(record(stay, 10))
	}
	f.must(f.s.PutCall(ctx, call))
	for _, kind := range []store.Expirable{store.ExpireTraces, store.ExpireHistories, store.ExpireStays, store.ExpireUsageRecords} {
		prunes(f, kind, 2, 1)
	}
	a := f.read(f.account.ID)
	f.equal([]money.Amount{a.Balance, a.Reserved}, nil, []money.Amount{money.MustParse("99.40"), 0})
	f.consistent(a.ID)
}

func testDeliveryRetention(f *fixture) {
	ctx := f.Context()
	w := store.Webhook{ID: store.NewWebhookID(), CustomerID: f.customer.ID, URL: "https://example.com/", Secret: "s", CreatedAt: t0}
	f.must(f.s.CreateWebhook(ctx, w))
	sent := store.Event{ID: store.NewEventID(), WebhookID: w.ID, Type: store.EventCallEnded, At: t0, DueAt: t0, Data: []byte(`{"to":"1"}`)}
	waiting := sent
	waiting.ID = store.NewEventID()
	f.must(f.s.PutEvents(ctx, w.ID, []store.Event{sent, waiting}))
	f.must(f.s.EndAttempt(ctx, store.Attempt{Event: sent.ID, At: t0}))
	setPeriods(f, store.Periods{CustomerID: f.customer.ID, Traces: 20, UsageRecords: 7})
	for day, want := range []int{0, 1, 0} {
		prunes(f, store.ExpireDeliveries, 7+day, want)
	}
	f.must(f.s.PutEvents(ctx, w.ID, []store.Event{sent})) // by a site's next leader
	sent.Data, sent.DueAt, sent.EndedAt = []byte("{}"), time.Time{}, t0
	got, err := f.s.ListEvents(ctx, everything, w.ID, store.Page{})
	f.equal(got, err, []store.Event{sent, waiting})
}
