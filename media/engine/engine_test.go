package engine

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/media/sockets"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// counter is a ticker that remembers when it was called.
type counter struct{ at []time.Duration }

func (c *counter) Tick(now time.Duration, _ *session.Traffic) { c.at = append(c.at, now) }

func TestTicksEveryFrameAndNotWhenIdle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		e := New(1)
		done := make(chan error, 1)
		go func() { done <- e.Run(ctx) }()

		time.Sleep(time.Hour)
		if n := e.Load().Ticks; n != 0 {
			t.Errorf("an idle engine ticked %d times", n)
		}
		c := &counter{}
		e.Add(c)
		time.Sleep(time.Second + FrameTime/2)
		e.Remove(c)
		if len(c.at) != 50 {
			t.Errorf("%d ticks in a second, want 50", len(c.at))
		}
		for i := 1; i < len(c.at); i++ {
			if step := c.at[i] - c.at[i-1]; step != FrameTime {
				t.Errorf("tick %d came after %v", i, step)
			}
		}
		ticked := len(c.at)
		time.Sleep(time.Second)
		if len(c.at) != ticked {
			t.Error("ticked after Remove")
		}
		stop()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
}

func TestWorkersTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		e := New(4)
		done := make(chan error, 1)
		go func() { done <- e.Run(ctx) }()
		counters := make([]counter, 4)
		for i := range counters {
			e.Add(&counters[i])
		}
		time.Sleep(time.Second)
		stop()
		<-done
		for i := range counters {
			at := counters[i].at
			if want := time.Duration(i) * FrameTime / 4; at[len(at)-1]%FrameTime != want {
				t.Errorf("worker %d ticks at %v of each frame, want %v", i, at[len(at)-1]%FrameTime, want)
			}
			for j := 1; j < len(at); j++ {
				if at[j]-at[j-1] != FrameTime {
					t.Errorf("tick %d of worker %d came after %v", j, i, at[j]-at[j-1])
				}
			}
		}
	})
}

// sleeper stalls one tick, as a stopped process would.
type sleeper struct {
	counter
	stall time.Duration
}

func (s *sleeper) Tick(now time.Duration, by *session.Traffic) {
	s.counter.Tick(now, by)
	if len(s.at) == 10 {
		time.Sleep(s.stall)
	}
}

func TestStallIsCountedAndNotMadeUpFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		e := New(1)
		done := make(chan error, 1)
		go func() { done <- e.Run(ctx) }()
		s := &sleeper{stall: 500 * time.Millisecond}
		e.Add(s)
		time.Sleep(time.Second + FrameTime/2)
		e.Remove(s)
		l := e.Load()
		if l.Skipped < 23 || l.Skipped > 25 {
			t.Errorf("skipped %d ticks, want the 24 or so of the stall", l.Skipped)
		}
		for i := 1; i < len(s.at); i++ {
			if step := s.at[i] - s.at[i-1]; step < FrameTime/2 {
				t.Errorf("ticks %v apart: a burst", step)
			}
		}
		stop()
		<-done
	})
}

// faulty panics in its third tick.
type faulty struct{ counter }

func (f *faulty) Tick(now time.Duration, by *session.Traffic) {
	f.counter.Tick(now, by)
	if len(f.at) == 3 {
		panic("planted")
	}
}

// A ticker that panics is ticked no more; the others are, in that tick too.
func TestPanicRemovesOnlyItsTicker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		e := New(1)
		done := make(chan error, 1)
		go func() { done <- e.Run(ctx) }()
		before, f, after := &counter{}, &faulty{}, &counter{}
		for _, each := range []Ticker{before, f, after} {
			e.Add(each)
		}
		time.Sleep(time.Second + FrameTime/2)
		e.Remove(f)
		stop()
		<-done
		if len(f.at) != 3 || len(before.at) != 50 || len(after.at) != 50 || e.Load().Tickers != 2 {
			t.Errorf("it was ticked %d times, the others %d and %d times", len(f.at), len(before.at), len(after.at))
		}
	})
}

// Late ticks are the audio's own where there is much of it, and else those of others who have
// had the processors.
func TestLatenessIsAttributed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, c := range []struct {
			takes        time.Duration
			own, delayed uint64
		}{{FrameTime / 100, 0, 50}, {FrameTime / 4, 50 * 3, 50}, {FrameTime * 3 / 4, 50 * 3, 0}} {
			e := New(1)
			e.spent = e.Now // nobody else is there
			w, by := e.workers[0], session.NewTraffic(sockets.OneByOne)
			w.add(busy(c.takes))
			for range 100 { // until it is known how long a tick takes
				time.Sleep(FrameTime - c.takes)
				e.tick(w, e.Now(), by)
			}
			for range 50 {
				time.Sleep(3 * FrameTime)
				e.tick(w, e.Now()-2*FrameTime, by) // late, with two left out
			}
			if l := e.Load(); l.Late != 50 || l.Skipped != 100 || l.Own != c.own || e.Delayed() != c.delayed {
				t.Errorf("ticks of %v: %+v and %d delayed, want %d of its own and %d", c.takes, l, e.Delayed(), c.own, c.delayed)
			}
		}
	})
}

func TestALateTickKnowsWhenItWasDue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e, by := New(1), session.NewTraffic(sockets.OneByOne)
		for _, late := range []time.Duration{3 * time.Millisecond, 47 * time.Millisecond, 0} {
			e.tick(e.workers[0], e.Now()-late, by)
			if by.Lateness() != late%FrameTime {
				t.Errorf("after %v, %d ticks are skipped and the next is %v late", late, by.Skipped(), by.Lateness())
			}
		}
	})
}

// busy takes its time.
type busy time.Duration

func (b busy) Tick(time.Duration, *session.Traffic) { time.Sleep(time.Duration(b)) }

func TestTickersSpreadOverWorkers(t *testing.T) {
	e := New(3)
	for range 9 {
		e.Add(&counter{})
	}
	for i, w := range e.workers {
		if w.len() != 3 {
			t.Errorf("worker %d has %d tickers", i, w.len())
		}
	}
}
