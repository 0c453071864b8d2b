package intake

import (
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
)

var t0 = time.Date(2026, 1, 1, 9, 0, 0, 0, time.UTC)

// sender places calls at a rate for a time, and counts what becomes of them.
type sender struct {
	perSecond       int
	from, to        time.Duration
	served, refused int
	longest, last   time.Duration // waits
}

type simulated struct {
	*sender
	came time.Time
}

// simulate runs the senders against a node that serves 200 calls a second.
func simulate(t *testing.T, senders map[string]*sender) {
	var l lanes[*simulated]
	for at := time.Duration(0); at < time.Minute; at += time.Millisecond {
		now := t0.Add(at)
		refuse := func(calls []*simulated) {
			for _, c := range calls {
				c.refused++
			}
		}
		for party, s := range senders {
			for range int((at+time.Millisecond).Seconds()*float64(s.perSecond)) - int(at.Seconds()*float64(s.perSecond)) {
				if at >= s.from && at < s.to {
					refuse(l.add(now, party, &simulated{s, now}))
				}
			}
		}
		if l.waiting > maxWaiting {
			t.Fatalf("%d calls wait", l.waiting)
		}
		if at%(5*time.Millisecond) != 0 {
			continue
		}
		refuse(l.expire(now))
		if l.waiting > 0 {
			c := l.next()
			c.served, c.last = c.served+1, now.Sub(c.came)
			c.longest = max(c.longest, c.last)
		}
	}
	if l.waiting != 0 || len(l.turns) != 0 || len(l.byParty) != 0 {
		t.Errorf("%d calls of %d parties are left", l.waiting, len(l.byParty))
	}
}

func TestABurstWaits(t *testing.T) {
	burst := &sender{perSecond: 700, to: time.Second}
	simulate(t, map[string]*sender{"trunk": burst})
	if burst.served != 700 || burst.longest > burstWait {
		t.Errorf("%+v", burst)
	}
}

// Under overload the node serves as many as it can, and neither they nor the refused ones wait for long.
func TestOverloadIsRefusedEarly(t *testing.T) {
	flood, after := &sender{perSecond: 400, to: 50 * time.Second}, &sender{perSecond: 100, from: 51 * time.Second, to: 55 * time.Second}
	simulate(t, map[string]*sender{"flood": flood, "after": after})
	if flood.served < 200*50 || flood.served+flood.refused != 400*50 || flood.last > overloadWait || flood.longest > burstWait {
		t.Errorf("%+v", flood)
	}
	if after.refused > 0 || after.longest > 10*time.Millisecond {
		t.Errorf("afterwards: %+v", after)
	}
}

func TestOverloadOutlastsAnEmptyLane(t *testing.T) {
	for pause, want := range map[time.Duration]int{time.Second: 1, overloadMemory: 0} {
		var l lanes[int]
		l.add(t0, "trunk", 1)
		now := t0.Add(overloadAfter)
		l.expire(now)
		l.add(now.Add(pause), "trunk", 2)
		if refused := l.expire(now.Add(pause + overloadWait)); len(refused) != want {
			t.Errorf("after a pause of %v, %d are refused", pause, len(refused))
		}
	}
}

func TestOnePartyLeavesRoomForTheOthers(t *testing.T) {
	flood, other := &sender{perSecond: 5000, to: 20 * time.Second}, &sender{perSecond: 50, to: 20 * time.Second}
	simulate(t, map[string]*sender{"flood": flood, "other": other})
	if other.served != 50*20 || other.longest > 20*time.Millisecond || flood.served < 150*20 {
		t.Errorf("the flood: %+v; the other: %+v", flood, other)
	}
}

// On a node that stays busy, a few calls still begin. The others are refused, or leave when they are cancelled.
func TestQueueOfABusyNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var busy atomic.Bool
		q := NewQueue(busy.Load, hclog.NewNullLogger())
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		go func() { _ = q.Run(ctx) }()
		if !q.Admit(ctx, nil) || q.Stats() != (Stats{}) {
			t.Errorf("an idle node: %+v", q.Stats())
		}
		busy.Store(true)
		party := func() string { return "trunk" }
		var calls sync.WaitGroup
		var begun atomic.Uint64
		for range 100 {
			calls.Go(func() {
				if q.Admit(ctx, party) {
					begun.Add(1)
				}
			})
		}
		cancelled, cancel := context.WithTimeout(ctx, time.Millisecond)
		defer cancel()
		if q.Admit(cancelled, party) || q.Stats().Waiting != 100 {
			t.Errorf("after a CANCEL: %+v", q.Stats())
		}
		calls.Wait()
		if want := uint64(burstWait/maxPause) - 1; begun.Load() != want || q.Stats() != (Stats{Delayed: 101, Refused: 100 - want}) {
			t.Errorf("%d have begun, want %d; %+v", begun.Load(), want, q.Stats())
		}
	})
}

func TestBudget(t *testing.T) {
	var b budget
	now, used := t0, time.Duration(0)
	// work runs at a share of the processors, and returns when the budget was first spent, or not spent.
	work := func(share float64, until bool) time.Duration {
		for took := time.Duration(0); took < time.Minute; took += time.Millisecond {
			if b.spent(now, used) == until {
				return took
			}
			now, used = now.Add(time.Millisecond), used+time.Duration(share*float64(time.Millisecond))
		}
		return time.Minute
	}
	if took := work(0.8, true); took != time.Minute {
		t.Errorf("spent after %v below the usable share", took)
	}
	if took := work(1, true); took < creditTime || took > creditTime+5*time.Millisecond {
		t.Errorf("spent after %v at full load", took)
	}
	now, used = now.Add(time.Hour), used+time.Hour
	if took := work(0, false); took == 0 || took > creditTime {
		t.Errorf("spent for %v after an hour at full load", took)
	}
}

// The runtime has the metric, and more goroutines than processors count as busy.
func TestWaitingGoroutinesAreBusy(t *testing.T) {
	const count = 1 << 10 // so that the budget is never spent
	var stop atomic.Bool
	var spinning sync.WaitGroup
	defer spinning.Wait()
	defer stop.Store(true)
	p := NewProcessors(count)
	if p.Busy() {
		t.Error("an idle process is busy")
	}
	for range 2 * runnableEach * count {
		spinning.Go(func() {
			for !stop.Load() {
				runtime.Gosched()
			}
		})
	}
	if !p.Busy() {
		t.Error("not busy")
	}
}
