package outbound

import (
	"context"
	"math"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// lossyLink loses the first RPCs of a fork.
type lossyLink struct {
	Ringers
	loses   int
	arrived []Rung
	unrung  int
}

func (l *lossyLink) Rung(_ context.Context, _ store.Place, r Rung) (bool, error) {
	l.loses--
	if l.loses >= 0 {
		return false, context.DeadlineExceeded
	}
	l.arrived = append(l.arrived, r)
	return true, nil
}

func (l *lossyLink) Unring(context.Context, store.Place, store.CallID, signaling.Reason) error {
	l.loses--
	if l.loses >= 0 {
		return context.DeadlineExceeded
	}
	l.unrung++
	return nil
}

func TestALostCancellationIsRepeated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		link := &lossyLink{loses: 3}
		d := New(call.NewNode(call.Config{Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger()}), Config{Ringers: link})
		d.unringAt(store.Place{Site: "b", Node: "b-1"}, "c", signaling.Reason{})
		for range maxRepeats {
			synctest.Wait()
			d.Poll()
		}
		synctest.Wait()
		if link.unrung != 1 || len(d.watches.list) > 0 {
			t.Errorf("%d cancellations have arrived, %d are still due", link.unrung, len(d.watches.list))
		}
	})
}

func TestALostFinalReportIsRepeated(t *testing.T) {
	for loses, want := range map[int]int{0: 1, 1 + maxRepeats/2: 1, 1 + maxRepeats: 0} {
		synctest.Test(t, func(t *testing.T) {
			link := &lossyLink{loses: math.MaxInt}
			d := New(call.NewNode(call.Config{Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger()}), Config{Ringers: link})
			in := d.branchInvitation(store.Place{Site: "b", Node: "b-1"}, Ringing{Call: "c"}, func(*Rung) {})
			if why := in.forked.refusal(nil); why == nil || *why != signaling.NodeLost {
				t.Errorf("an answer whose report was lost is refused with %v", why)
			}
			link.loses = loses
			in.OnOutcome(store.Ending{Cause: store.CauseCancelled})
			for range 2 * maxRepeats {
				d.Poll()
				synctest.Wait()
			}
			if len(link.arrived) != want || want > 0 && link.arrived[0].Cause != store.CauseCancelled || len(d.watches.list) > 0 {
				t.Errorf("after %d losses: %+v arrived, %d are still due", loses, link.arrived, len(d.watches.list))
			}
		})
	}
}

func TestALostAnswerIsRepeated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		link := &lossyLink{loses: int(4 * time.Second / reportPause)}
		d := New(call.NewNode(call.Config{Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger()}), Config{Ringers: link})
		in := d.branchInvitation(store.Place{Site: "b", Node: "b-1"}, Ringing{Call: "c", Answered: true}, func(*Rung) {})
		if why := in.forked.refusal(nil); why != nil || len(link.arrived) != 1 {
			t.Errorf("refused with %v; %+v arrived", why, link.arrived)
		}
	})
}

func TestAPickerOfATransferNeedsTheConsentOfAnotherSite(t *testing.T) {
	for name, c := range map[string]struct {
		forkSite          string
		picks             store.CallID
		loses             int
		accepted, reports bool
	}{
		"a picker beyond a partition":   {forkSite: "b", picks: "rings", loses: math.MaxInt},
		"a picker whose report is late": {forkSite: "b", picks: "rings", loses: 3, accepted: true, reports: true},
		"a picker whose focus has died": {forkSite: "a", picks: "rings", loses: math.MaxInt, accepted: true},
		"the target beyond a partition": {forkSite: "b", loses: math.MaxInt, accepted: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			link, here := &lossyLink{loses: c.loses}, store.Place{Site: "a", Node: "picker"}
			d := New(call.NewNode(call.Config{Place: here, Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger()}), Config{Ringers: link})
			fork := store.Place{Site: c.forkSite, Node: "fork"}
			in := d.branchInvitation(fork, Ringing{Call: "c", Transfer: true}, func(r *Rung) { r.Picks = c.picks })
			if why := in.forked.refusal(nil); (why == nil) != c.accepted || (len(link.arrived) > 0) != c.reports {
				t.Errorf("%s: refusal %v; %+v arrived", name, why, link.arrived)
			}
		})
	}
}

func TestAnAnswerWaitsForAShortPartition(t *testing.T) {
	for name, c := range map[string]struct {
		lost, cut, offHook, took time.Duration
		connected                bool
	}{
		"a partition": {lost: 30 * time.Second, cut: 30 * time.Second, offHook: time.Hour, took: 30 * time.Second, connected: true},
		"a hang-up":   {lost: time.Hour, cut: time.Hour, offHook: 9 * time.Second, took: 9 * time.Second},
		"a lost node": {lost: time.Hour, offHook: time.Hour, took: call.StallGrace},
		"a lost site": {lost: time.Hour, cut: time.Hour, offHook: time.Hour, took: call.PartitionGrace + call.StallGrace},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			d := New(call.NewNode(call.Config{Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger()}), Config{
				Ringers: &lossyLink{loses: int(c.lost / reportPause)}, Silent: func(string) bool { return time.Since(began) < c.cut },
			})
			in := d.branchInvitation(store.Place{Site: "b", Node: "b-1"}, Ringing{Call: "c"}, func(*Rung) {})
			why := in.forked.refusal(func() bool { return time.Since(began) < c.offHook })
			if took := time.Since(began); (why == nil) != c.connected || (took-c.took).Abs() > reportPause {
				t.Errorf("%s: refusal %v after %v", name, why, took)
			}
		})
	}
}

func TestASilentNodeIsWaitedFor(t *testing.T) {
	for name, c := range map[string]struct {
		silent time.Duration
		cut    time.Duration
		gone   bool
		lostAt time.Duration
	}{
		"a stall":     {silent: call.StallGrace},
		"a crash":     {silent: time.Hour, lostAt: call.StallGrace + time.Second},
		"a partition": {silent: 33 * time.Second, cut: 30 * time.Second},
		"a lost site": {silent: time.Hour, cut: time.Hour, lostAt: call.PartitionGrace + call.StallGrace},
		"a restart":   {gone: true, lostAt: time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			began, lostAt := time.Now(), time.Duration(0)
			d := New(call.NewNode(call.Config{Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger()}), Config{
				Silent: func(string) bool { return time.Since(began) < c.cut },
				Watch: func(store.Place) func() (bool, bool) {
					return func() (bool, bool) { return time.Since(began) <= c.silent, c.gone }
				}})
			d.whenLost(store.Place{Site: "b", Node: "b-1"}, forPartition, func() bool { return false }, func() { lostAt = time.Since(began) })
			for range 50 {
				time.Sleep(time.Second)
				d.Poll()
				synctest.Wait()
			}
			if lostAt != c.lostAt {
				t.Errorf("%s: the node was given up after %v, want %v", name, lostAt, c.lostAt)
			}
		})
	}
}

// The next focus calls the target 3 s after the failover. Behind a partition there is no next focus.
func TestATransfersTargetStopsRingingBeforeItIsCalledAgain(t *testing.T) {
	for cut, want := range map[bool]time.Duration{false: 2 * time.Second, true: call.StallGrace + time.Second} {
		synctest.Test(t, func(t *testing.T) {
			began, rang := time.Now(), time.Duration(0)
			d := New(call.NewNode(call.Config{Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger()}), Config{
				Silent: func(string) bool { return cut },
				Watch:  func(store.Place) func() (bool, bool) { return func() (bool, bool) { return true, false } },
			})
			d.ringing.cancels["c"] = func(error) { rang = time.Since(began) }
			d.unringIfLost(store.Place{Site: "b", Node: "b-1"}, "c", Ringing{Transfer: true}.tolerances()...)
			for range 10 {
				time.Sleep(time.Second)
				d.Poll()
				synctest.Wait()
			}
			if rang != want {
				t.Errorf("partition %v: it has rung for %v, want %v", cut, rang, want)
			}
		})
	}
}

func TestAHangUpIsPassedOnWhileAnEmergencyCallMayRing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		link, over := &lossyLink{}, make(chan struct{})
		d := New(call.NewNode(call.Config{Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger()}), Config{Ringers: link})
		d.passCancellationOn(store.Place{Site: "b", Node: "b-1"}, "c", &Invitation{Over: over}, func() bool { return false })
		time.Sleep(new(store.Emergency).Timeout(RingTimeout))
		d.Poll()
		close(over)
		d.Poll()
		synctest.Wait()
		if link.unrung != 1 || len(d.watches.list) > 0 {
			t.Errorf("%d cancellations have arrived, %d are still due", link.unrung, len(d.watches.list))
		}
	})
}

func TestAnEarlyCancellationIsForgotten(t *testing.T) {
	clock := clockwork.NewFakeClock()
	d := New(call.NewNode(call.Config{Clock: clock, Logger: hclog.NewNullLogger()}), Config{})
	for range maxEarlyCancellations + 1 {
		d.Unring(store.NewCallID(), signaling.Reason{})
	}
	d.Poll()
	if n := len(d.ringing.unknown); n != maxEarlyCancellations {
		t.Errorf("%d are kept, want %d", n, maxEarlyCancellations)
	}
	clock.Advance(earlyCancellationTime + time.Second)
	d.Poll()
	if n := len(d.ringing.unknown); n > 0 {
		t.Errorf("%d are left", n)
	}
}
