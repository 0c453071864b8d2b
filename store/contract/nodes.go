package contract

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/store"
)

var nodeTests = []test{
	{"Heartbeats", testHeartbeats},
	{"LastRunsBelowALevel", testLastRunsBelow},
	{"StaysOfDeadRuns", testDeadStays},
	{"AStayAwaitsMediaOnlyOnce", testAwaitsMedia},
	{"TheClockOfADeadRunWasSet", testClockWasSet},
	{"ConferencesOfDeadRuns", testDeadConferences},
	{"CallsOfDeadRuns", testDeadCalls},
	{"CreditParts", testCreditParts},
	{"ParallelCreditPartsAreNoMoreThanTheWhole", testParallelCreditParts},
}

// run starts a run of node n1, so long after t0. Its incarnation is its start.
func (f *fixture) run(after time.Duration) store.NodeRun {
	f.Helper()
	at := t0.Add(after)
	r := store.NodeRun{Place: store.Place{Site: "a", Node: "n1"}, Incarnation: at.UnixMicro(), StartedAt: at}
	f.must(f.s.StartRun(f.Context(), r))
	return r
}

// of makes a conference one of a run's, begun so long after t0.
func (f *fixture) of(r store.NodeRun, after time.Duration) store.Conference {
	f.Helper()
	c := f.conference(f.createRoom(f.room("a", "", "")), 1)
	c.Incarnation, c.Focus, c.StartedAt = r.Incarnation, r.Place, t0.Add(after)
	f.must(f.s.OpenConference(f.Context(), c))
	return c
}

func (f *fixture) beat(r store.NodeRun, after time.Duration) {
	f.Helper()
	f.must(f.s.Heartbeat(f.Context(), r.Node, r.Incarnation, t0.Add(after)))
}

func testLastRunsBelow(f *fixture) {
	ctx := f.Context()
	for node, levels := range map[string][]uint64{"upgraded": {0, 14}, "downgraded": {14, 13}, "removed": {0}, "returned": {0, 0}} {
		for i, level := range levels {
			f.must(f.s.StartRun(ctx, store.NodeRun{Place: store.Place{Site: "a", Node: node}, Incarnation: int64(i + 1),
				StartedAt: t0, Level: level}))
		}
	}
	f.must(f.s.LoseRun(ctx, "removed", 1, t0))
	f.must(f.s.LoseRun(ctx, "returned", 1, t0))
	runs, err := f.s.LastRunsBelow(ctx, 14)
	var got []string
	for _, r := range runs {
		got = append(got, fmt.Sprint(r.Node, " ", r.Level))
	}
	f.equal(got, err, []string{"downgraded 13", "returned 0"})
}

func testHeartbeats(f *fixture) {
	ctx := f.Context()
	r := f.run(0)
	f.must(f.s.StartRun(ctx, r)) // a repetition
	p := f.participant(f.of(r, 0))
	f.must(f.s.BeginStay(ctx, p, 0))
	lastSeen := func(want time.Duration) {
		f.Helper()
		dead, err := f.s.OpenStaysOfDeadRuns(ctx, "n1", 0)
		f.equal(dead, err, []store.DeadStay{{Participant: p, LastSeen: t0.Add(want)}})
	}
	lastSeen(0)
	f.beat(r, 10*time.Second)
	lastSeen(10 * time.Second)
	f.beat(r, 5*time.Second) // never back
	f.beat(r, 10*time.Second)
	f.must(f.s.StartRun(ctx, r)) // late
	lastSeen(10 * time.Second)
	f.is(f.s.Heartbeat(ctx, "n1", 7, t0), store.ErrNotFound)
	f.is(f.s.Heartbeat(ctx, "n2", r.Incarnation, t0), store.ErrNotFound)
	f.must(f.s.StopRun(ctx, "n1", r.Incarnation, t0.Add(time.Minute)))
	f.must(f.s.StopRun(ctx, "n1", r.Incarnation, t0.Add(time.Hour)))
	f.is(f.s.StopRun(ctx, "n1", 7, t0), store.ErrNotFound)
	f.must(f.s.LoseRun(ctx, "n1", r.Incarnation, t0.Add(time.Hour)))
	f.is(f.s.StartRun(ctx, store.NodeRun{StartedAt: t0}), store.ErrInvalid)
}

func testDeadStays(f *fixture) {
	ctx := f.Context()
	first := f.run(0)
	c := f.of(first, 0)
	before, after, left := f.participant(c), f.participant(c), f.participant(c)
	before.Focus.Node = "n2" // mixed elsewhere, but n1's
	after.JoinedAt = t0.Add(20 * time.Second)
	f.must(f.s.BeginStay(ctx, before, 3))
	f.must(f.s.ExtendReservation(ctx, before.ID, 5))
	for _, p := range []store.Participant{after, left} {
		f.must(f.s.BeginStay(ctx, p, 0))
	}
	f.settle(record(left, 1))
	f.beat(first, 10*time.Second)
	dead, err := f.s.OpenStaysOfDeadRuns(ctx, "n1", first.Incarnation)
	f.equal(dead, err, []store.DeadStay(nil))
	// A run that was never recorded is dead too, and has no heartbeat.
	lost := f.participant(f.of(store.NodeRun{Place: first.Place, Incarnation: 3}, 0))
	f.must(f.s.BeginStay(ctx, lost, 0))
	second := f.run(time.Minute)
	alive := f.participant(f.of(second, time.Minute))
	f.must(f.s.BeginStay(ctx, alive, 0))
	elsewhere := f.participant(c)
	elsewhere.Ingress.Node = "n2" // mixed by n1, but n2's
	f.must(f.s.BeginStay(ctx, elsewhere, 0))
	dead, err = f.s.OpenStaysOfDeadRuns(ctx, "n1", second.Incarnation)
	f.equal(dead, err, []store.DeadStay{{Participant: before, LastSeen: t0.Add(10 * time.Second), Reserved: 5},
		{Participant: after, LastSeen: t0.Add(10 * time.Second)}, {Participant: lost}})
	for _, d := range dead {
		settled, err := f.s.SettleStay(ctx, record(d.Participant, 0))
		f.equal(settled, err, true)
	}
	dead, err = f.s.OpenStaysOfDeadRuns(ctx, "n1", second.Incarnation)
	f.equal(dead, err, []store.DeadStay(nil))
}

func testAwaitsMedia(f *fixture) {
	ctx := f.Context()
	heard := f.participant(f.of(f.run(0), 0))
	awaiting := heard
	awaiting.AwaitsMedia = true
	f.must(f.s.BeginStay(ctx, awaiting, 0))
	for _, step := range []struct{ reported, want store.Participant }{{awaiting, awaiting}, {heard, heard}, {awaiting, heard}} {
		f.must(f.s.TakeStay(ctx, step.reported, 0))
		dead, err := f.s.OpenStaysOfDeadRuns(ctx, "n1", 0)
		f.equal(dead, err, []store.DeadStay{{Participant: step.want, LastSeen: heard.JoinedAt}})
	}
}

// A heartbeat keeps its steady time beside its time of day, which is wrong if the clock was set.
func testClockWasSet(f *fixture) {
	ctx := f.Context()
	r := f.run(0)
	c := f.of(r, 0)
	told, untold := f.participant(c), f.participant(c)
	told.Steady = 100 * time.Second
	for _, p := range []store.Participant{told, untold} {
		f.must(f.s.BeginStay(ctx, p, 0))
	}
	for i, set := range []time.Duration{time.Hour, -time.Hour} { // the latest of each time counts
		r.HeartbeatAt, r.Steady = t0.Add(set), time.Duration(120+10*i)*time.Second
		f.must(f.s.Deliver(ctx, store.Batch{Beats: []store.NodeRun{r}}))
	}
	dead, err := f.s.OpenStaysOfDeadRuns(ctx, "n1", 0)
	f.equal(dead, err, []store.DeadStay{{Participant: told, LastSeen: t0.Add(time.Hour), Steady: 130 * time.Second},
		{Participant: untold, LastSeen: t0.Add(time.Hour), Steady: 130 * time.Second}})

	taken := told // by a run of another node, for which it began before its own first moment
	taken.Ingress.Node, taken.IngressTerm, taken.Steady = "n2", 1, -5*time.Second
	f.must(f.s.TakeStay(ctx, taken, 0))
	other := store.NodeRun{Place: store.Place{Site: "a", Node: "n2"}, Incarnation: taken.Incarnation, StartedAt: t0, Steady: time.Second}
	f.must(f.s.StartRun(ctx, other))
	dead, err = f.s.OpenStaysOfDeadRuns(ctx, "n2", 0)
	f.equal(dead, err, []store.DeadStay{{Participant: taken, LastSeen: t0, Steady: time.Second}})
}

func testDeadConferences(f *fixture) {
	ctx := f.Context()
	first := f.run(0)
	early, late, closed := f.of(first, 0), f.of(first, 20*time.Second), f.of(first, 0)
	f.must(f.s.CloseConference(ctx, closed.ID, t0.Add(time.Second), "empty"))
	f.beat(first, 10*time.Second)
	second := f.run(time.Minute)
	alive := f.of(second, time.Minute)
	n, err := f.s.CloseConferencesOfDeadRuns(ctx, "n1", second.Incarnation)
	f.equal(n, err, 2)
	for _, w := range []struct {
		c      store.Conference
		end    time.Time
		reason string
	}{{early, t0.Add(10 * time.Second), "node-failure"}, {late, late.StartedAt, "node-failure"}, {closed, t0.Add(time.Second), "empty"}, {alive, time.Time{}, ""}} {
		w.c.EndedAt, w.c.EndReason = w.end, w.reason
		got, err := f.s.Conference(ctx, f.own, w.c.ID)
		f.equal(got, err, w.c)
	}
	n, err = f.s.CloseConferencesOfDeadRuns(ctx, "n1", second.Incarnation)
	f.equal(n, err, 0)
	reportedByStay := func(c store.Conference) store.Conference {
		c.ID, c.RoomID = store.NewConferenceID(), f.createRoom(f.room("a", "", "")).ID
		p := f.participant(c)
		c.Seat(&p)
		f.must(f.s.RecordStay(ctx, p, 0))
		return c
	}
	toldLate, alive := reportedByStay(early), reportedByStay(alive)
	toldLate.EndedAt, toldLate.EndReason = t0.Add(10*time.Second), "node-failure"
	for _, want := range []store.Conference{toldLate, alive} {
		got, err := f.s.Conference(ctx, f.own, want.ID)
		f.equal(got, err, want)
	}
}

func testDeadCalls(f *fixture) {
	ctx := f.Context()
	first := f.run(0)
	old, young, ended, elsewhere := f.call(t0.Add(time.Second)), f.call(t0.Add(20*time.Second)), f.call(t0.Add(time.Second)), f.call(t0.Add(time.Second))
	ended.EndedAt, ended.Cause = t0.Add(2*time.Second), store.CauseHangup
	elsewhere.Node.Node = "n2"
	f.beat(first, 10*time.Second)
	second := f.run(time.Minute) // dies before it closes what the first left
	middle := f.call(t0.Add(61 * time.Second))
	f.beat(second, 2*time.Minute)
	third := f.run(time.Hour)
	alive := f.call(t0.Add(time.Hour))
	for _, c := range []store.Call{old, young, ended, elsewhere, middle, alive} {
		f.must(f.s.PutCall(ctx, c))
	}
	n, err := f.s.CloseCallsOfDeadRuns(ctx, "n1", third.Incarnation)
	f.equal(n, err, 3)
	for _, w := range []struct {
		c   store.Call
		end time.Time
	}{{old, t0.Add(10 * time.Second)}, {young, young.StartedAt}, {middle, t0.Add(2 * time.Minute)}} {
		w.c.EndedAt, w.c.Cause = w.end, store.CauseNodeFailure
		got, _, err := f.s.Call(ctx, everything, w.c.ID)
		f.equal(got, err, w.c)
	}
	for _, c := range []store.Call{ended, elsewhere, alive} {
		got, _, err := f.s.Call(ctx, everything, c.ID)
		f.equal(got, err, c)
	}
	n, err = f.s.CloseCallsOfDeadRuns(ctx, "n1", third.Incarnation)
	f.equal(n, err, 0)
}

func testCreditParts(f *fixture) {
	ctx := f.Context()
	for _, step := range []struct {
		node  string
		parts int
		given bool
	}{
		{"n1", 0, true}, {"n1", 1, true}, // alone
		{"n2", 0, true}, {"n2", 2, false}, {"n2", 1, false}, // n1 has all
		{"n1", 2, true}, {"n1", 1, false}, {"n2", 1, false}, {"n2", 2, true},
		{"n3", 0, true}, {"n3", 3, false}, {"n2", 3, true}, {"n3", 3, false}, {"n1", 3, true}, {"n3", 3, true},
		{"n1", 2, false},
	} {
		given, err := f.s.TakeCreditPart(ctx, store.Place{Site: "a", Node: step.node}, step.parts)
		f.equal(given, err, step.given)
		if f.Failed() {
			f.Fatalf("%+v", step)
		}
	}
	got, err := f.s.CreditParts(ctx, "a")
	f.equal(got, err, map[string]int{"n1": 3, "n2": 3, "n3": 3})
	f.must(f.s.DropCreditPart(ctx, "n3"))
	f.must(f.s.DropCreditPart(ctx, "n3"))
	given, err := f.s.TakeCreditPart(ctx, store.Place{Site: "a", Node: "n1"}, 2)
	f.equal(given, err, true)
	given, err = f.s.TakeCreditPart(ctx, store.Place{Site: "b", Node: "n9"}, 1) // another site has its own
	f.equal(given, err, true)
	got, err = f.s.CreditParts(ctx, "c")
	f.equal(got, err, map[string]int{})
	_, err = f.s.TakeCreditPart(ctx, store.Place{Site: "a"}, 1)
	f.is(err, store.ErrInvalid)
	_, err = f.s.TakeCreditPart(ctx, store.Place{Site: "a", Node: "n1"}, -1)
	f.is(err, store.ErrInvalid)
}

// Nodes that all come at once, and ask for what would do for fewer.
func testParallelCreditParts(f *fixture) {
	const nodes = 8
	var whole atomic.Int64 // of 840: it can be divided by all numbers up to 8
	parallel(nodes, func(i int) {
		for parts := 1; parts <= nodes; parts++ {
			given, err := f.s.TakeCreditPart(f.Context(), store.Place{Site: "a", Node: fmt.Sprint("n", i)}, parts)
			if err != nil {
				f.Error(err)
			}
			if given {
				whole.Add(840 / int64(parts))
				return
			}
		}
	})
	if n := whole.Load(); n == 0 || n > 840 {
		f.Errorf("%d of 840 parts are given", n)
	}
}
