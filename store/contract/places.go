package contract

import (
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// Concurrent callers at any sites cannot exceed their account's participant limit.
func testPlaces(f *fixture) {
	ctx := f.Context()
	c := f.open("a")
	newcomer := func(places int) store.Participant {
		p := f.participant(c)
		p.Places = places
		return p
	}
	allLeave := func() {
		in, err := f.s.ListParticipants(ctx, f.own, c.ID, false, store.Page{})
		f.must(err)
		for _, p := range in {
			f.settle(record(p, 0))
		}
	}
	for _, amount := range []money.Amount{money.Unit, 0} {
		in := f.race(16, store.ErrAccountFull, func(int) error {
			return f.s.BeginStay(ctx, newcomer(3), amount)
		})
		if in != 3 {
			f.Errorf("%d of 16 got 3 places, for %s each", in, amount)
		}
		last := newcomer(4)
		f.must(f.s.BeginStay(ctx, last, amount)) // the limit was raised
		f.must(f.s.BeginStay(ctx, last, amount)) // a repetition
		f.is(f.s.BeginStay(ctx, newcomer(4), amount), store.ErrAccountFull)
		f.must(f.s.BeginStay(ctx, newcomer(0), amount)) // no limit
		allLeave()
		f.must(f.s.BeginStay(ctx, newcomer(1), amount))
		allLeave()
	}
	f.consistent(f.account.ID)
	// A callee counts toward the limit once it is called.
	called, limits := f.calledOut(c), store.CallLimits{AtOnce: 100, ADay: 100 * money.Unit}
	called.Places = 1
	f.must(f.s.BeginCall(ctx, called, money.Unit, limits))
	f.is(f.s.BeginStay(ctx, newcomer(1), money.Unit), store.ErrAccountFull)
	other := f.calledOut(c)
	other.Places = 1
	f.is(f.s.BeginCall(ctx, other, money.Unit, limits), store.ErrAccountFull)
	f.settle(record(called, 0))
	// The seats of a silent or stopped node do not count.
	run := store.NodeRun{Place: c.Focus, Incarnation: c.Incarnation, StartedAt: time.Now().UTC()}
	f.must(f.s.StartRun(ctx, run))
	f.must(f.s.BeginStay(ctx, newcomer(1), 0))
	f.is(f.s.BeginStay(ctx, newcomer(1), 0), store.ErrAccountFull)
	one := store.CallLimits{AtOnce: 1, ADay: money.Unit}
	f.must(f.s.BeginCall(ctx, f.calledOut(c), money.Unit, one))
	f.is(f.s.BeginCall(ctx, f.calledOut(c), money.Unit, one), store.ErrCallsAtOnce)
	f.must(f.s.StopRun(ctx, run.Node, run.Incarnation, time.Now()))
	f.must(f.s.BeginStay(ctx, newcomer(1), 0))
	f.must(f.s.BeginCall(ctx, f.calledOut(c), money.Unit, one))
	f.consistent(f.account.ID)
}
