package contract

import (
	"cmp"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
)

var callTests = []test{
	{"ACallIsRecordedAsItGoes", testCall},
	{"CallsAreFoundByTime", testCallTimes},
	{"CallsAreFoundByWhatIsKnownOfThem", testCallSearch},
	{"ASearchGoesOnWhereItBrokeOff", testCallSearchInParts},
	{"LegsFindOneAnother", testLegs},
	{"WholeCalls", testWholeCalls},
	{"LegsAreBounded", testManyLegs},
	{"AnyBytesFromTheNetwork", testAnyBytes},
}

func (f *fixture) call(at time.Time) store.Call {
	return store.Call{ID: store.NewCallID(), SIPCallID: "x@y", Direction: "in", From: "alice", To: "1866", Source: "[2001:db8::1]:5062",
		Transport: "udp", Node: store.Place{Site: "a", Node: "n1"}, StartedAt: at}
}

func testCall(f *fixture) {
	ctx := f.Context()
	call := f.call(t0)
	f.must(f.s.PutCall(ctx, call))
	got, steps, err := f.s.Call(ctx, everything, call.ID)
	f.equal(got, err, call)
	f.equal(len(steps), nil, 0)
	call.CustomerID, call.To, call.Transport, call.Q850 = f.customer.ID, "1877", "tcp", 16
	call.AnsweredAt, call.EndedAt, call.SIPStatus, call.Cause = t0.Add(time.Second), t0.Add(time.Minute), 200, store.CauseHangup
	f.must(f.s.PutCall(ctx, call))
	f.must(f.s.PutCall(ctx, call)) // a repetition
	late := call
	late.EndedAt = time.Time{}
	f.must(f.s.PutCall(ctx, late)) // an earlier state comes again: nothing changes
	want := []store.CallStep{{CallID: call.ID, Seq: 1, At: t0, Step: "invite", Outcome: "ok"},
		{CallID: call.ID, Seq: 2, At: t0.Add(time.Microsecond), Step: "rule", Outcome: "ok", Detail: "10"}}
	f.must(f.s.AppendCallSteps(ctx, want[:1]))
	f.must(f.s.AppendCallSteps(ctx, []store.CallStep{{CallID: call.ID, Seq: 1, At: t0, Step: "other"}, want[1]}))
	got, steps, err = f.s.Call(ctx, f.own, call.ID)
	f.equal(got, err, call)
	f.equal(steps, err, want)
	// All or none.
	f.is(f.s.AppendCallSteps(ctx, []store.CallStep{{CallID: call.ID, Seq: 3, At: t0, Step: "answer"}, {CallID: "nothing", Seq: 1, At: t0, Step: "answer"}}), store.ErrNotFound)
	_, steps, err = f.s.Call(ctx, f.own, call.ID)
	f.equal(steps, err, want)
	_, _, err = f.s.Call(ctx, everything, "nothing")
	f.is(err, store.ErrNotFound)
}

func testCallTimes(f *fixture) {
	ctx := f.Context()
	var calls []store.Call
	for i := range 5 {
		calls = append(calls, f.call(t0.Add(time.Duration(i)*time.Microsecond)))
		f.must(f.s.PutCall(ctx, calls[i]))
	}
	for _, w := range []struct {
		from, to time.Time
		want     []store.Call
	}{
		{time.Time{}, time.Time{}, calls},
		{calls[1].StartedAt, time.Time{}, calls[1:]},
		{time.Time{}, calls[1].StartedAt, calls[:1]},
		{calls[1].StartedAt, calls[3].StartedAt, calls[1:3]},
	} {
		got, _, err := f.s.SearchCalls(ctx, everything, store.CallFilter{From: w.from, To: w.to}, store.Page{})
		f.equal(got, err, w.want)
	}
	got, _, err := f.s.SearchCalls(ctx, everything, store.CallFilter{}, store.Page{After: string(calls[1].ID), Limit: 2})
	f.equal(got, err, calls[2:4])
}

func testCallSearch(f *fixture) {
	ctx := f.Context()
	c := f.open("a")
	var calls []store.Call
	for i, end := range []struct {
		from, to string
		status   int
		cause    store.ReleaseCause
	}{
		{"+4989123456", "18665552637", 200, store.CauseHangup},
		{"089123456", "18665552637", 486, store.CauseBusy},
		{"Reception_1", "4989123456", 503, store.CauseError},
		{"+4930999", "18005552637", 0, ""},
	} {
		call := f.call(t0.Add(time.Duration(i) * time.Second))
		call.From, call.To, call.SIPStatus, call.Cause = end.from, end.to, end.status, end.cause
		if end.cause != "" {
			call.EndedAt = call.StartedAt.Add(time.Minute)
		}
		if i == 0 {
			call.CustomerID = f.customer.ID
		}
		f.must(f.s.PutCall(ctx, call))
		calls = append(calls, call)
	}
	stay := f.participant(c)
	stay.CallID = calls[0].ID
	f.must(f.s.BeginStay(ctx, stay, 0))
	for _, w := range []struct {
		scope  store.Scope
		filter store.CallFilter
		want   []int
	}{
		{everything, store.CallFilter{}, []int{0, 1, 2, 3}},
		{everything, store.CallFilter{Number: []string{"4989123456", "089123456"}}, []int{0, 1, 2}},
		{everything, store.CallFilter{Number: []string{"18665552637"}}, []int{0, 1}},
		{everything, store.CallFilter{Number: []string{"5552637"}}, []int{0, 1, 3}},
		{everything, store.CallFilter{Number: []string{"498912345"}}, []int{0, 2}}, // no suffix matches
		{everything, store.CallFilter{Number: []string{"30"}}, []int{3}},
		{everything, store.CallFilter{Number: []string{"reception_1"}}, []int{2}},
		{everything, store.CallFilter{Number: []string{"%"}}, []int{0, 1, 2, 3}}, // any character
		{everything, store.CallFilter{Number: []string{"7777777"}}, nil},
		{f.own, store.CallFilter{Number: []string{"18665552637"}}, []int{0}},
		{f.own, store.CallFilter{Number: []string{"30"}}, nil},
		{everything, store.CallFilter{Causes: []store.ReleaseCause{store.CauseBusy, store.CauseError}}, []int{1, 2}},
		{everything, store.CallFilter{Causes: []store.ReleaseCause{store.CauseBusy}, Number: []string{"5552637"}}, []int{1}},
		{everything, store.CallFilter{Causes: []store.ReleaseCause{store.CauseBusy}, Number: []string{"089"}}, []int{1}},
		{f.own, store.CallFilter{Causes: []store.ReleaseCause{store.CauseBusy, store.CauseHangup}}, []int{0}},
		{everything, store.CallFilter{Status: store.StatusRange{First: 400, Last: 499}}, []int{1}},
		{everything, store.CallFilter{Open: true}, []int{3}},
		{everything, store.CallFilter{Room: c.RoomID}, []int{0}},
		{everything, store.CallFilter{Room: c.RoomID, Number: []string{"5552637"}}, []int{0}},
		{everything, store.CallFilter{Room: c.RoomID, Open: true}, nil},
		{everything, store.CallFilter{From: calls[1].StartedAt, To: calls[3].StartedAt}, []int{1, 2}},
		{everything, store.CallFilter{From: calls[1].StartedAt, Number: []string{"18665552637"}}, []int{1}},
	} {
		for _, newest := range []bool{false, true} {
			var want []store.Call
			for _, i := range w.want {
				want = append(want, calls[i])
			}
			if newest {
				slices.Reverse(want)
			}
			got, next, err := f.s.SearchCalls(ctx, w.scope, w.filter, store.Page{Newest: newest})
			f.equal(got, err, want)
			if next != "" {
				f.Errorf("%+v: there is a next page behind %s", w.filter, next)
			}
			got = pagesOfSearch(f, w.scope, w.filter, store.Page{Newest: newest, Limit: 1})
			f.equal(got, nil, want)
		}
	}
	_, _, err := f.s.SearchCalls(ctx, f.own, store.CallFilter{}, store.Page{After: string(calls[1].ID)})
	f.is(err, store.ErrInvalid)
}

// pagesOfSearch reads a search to its end.
func pagesOfSearch(f *fixture, sc store.Scope, filter store.CallFilter, p store.Page) (all []store.Call) {
	f.Helper()
	for {
		found, next, err := f.s.SearchCalls(f.Context(), sc, filter, p)
		f.must(err)
		all = append(all, found...)
		if next == "" {
			return all
		}
		p.After = next
	}
}

// Matches may follow many other calls, and come from several indexes.
func testCallSearchInParts(f *fixture) {
	var calls []store.Call
	for i := range 60 {
		call := f.call(t0.Add(time.Duration(i/2) * time.Second)) // two at once
		call.EndedAt, call.Cause, call.SIPStatus = call.StartedAt.Add(time.Second), store.CauseHangup, 200
		if i%3 == 0 {
			call.Cause = store.CauseLost
		}
		if i%17 == 0 {
			call.SIPStatus = 500
		}
		calls = append(calls, call)
	}
	f.must(f.s.Deliver(f.Context(), store.Batch{Calls: calls}))
	slices.SortFunc(calls, func(a, b store.Call) int { return cmp.Or(a.StartedAt.Compare(b.StartedAt), cmp.Compare(a.ID, b.ID)) })
	want := slices.DeleteFunc(slices.Clone(calls), func(c store.Call) bool { return c.SIPStatus == 200 })
	filter := store.CallFilter{Causes: []store.ReleaseCause{store.CauseLost, store.CauseHangup}, Status: store.StatusRange{First: 500, Last: 599}}
	for limit := 1; limit < 5; limit++ {
		f.equal(pagesOfSearch(f, everything, filter, store.Page{Limit: limit}), nil, want)
	}
}

// Callers may send any bytes. They are stored readably, and never cause a record to be refused.
func testAnyBytes(f *fixture) {
	ctx := f.Context()
	call := f.call(t0)
	call.From, call.SIPCallID = "al\x00ice\xff", "\xfe"
	f.must(f.s.PutCall(ctx, call))
	f.must(f.s.AppendCallSteps(ctx, []store.CallStep{{CallID: call.ID, Seq: 1, At: t0, Step: "invite", Detail: "\xc3\x28"}}))
	call.From, call.SIPCallID = "al\uFFFDice\uFFFD", "\uFFFD"
	got, steps, err := f.s.Call(ctx, everything, call.ID)
	f.equal(got, err, call)
	f.equal(steps[0].Detail, err, "\uFFFD(")
	p := f.participant(f.open("a"))
	p.Caller = "bob\x00'; DROP TABLE account; --"
	f.must(f.s.BeginStay(ctx, p, 0))
	settled, err := f.s.SettleStay(ctx, record(p, 1))
	f.equal(settled, err, true)
	for _, look := range []func(string) error{
		func(s string) error { _, err := f.s.AccessNumberByNumber(ctx, s); return err },
		func(s string) error { _, err := f.s.SIPUser(ctx, s, s); return err },
		func(s string) error { _, err := f.s.AccountByName(ctx, everything, s); return err },
	} {
		f.is(look("\xff\x00"), store.ErrNotFound)
	}
}
