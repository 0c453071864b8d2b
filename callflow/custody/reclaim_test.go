package custody

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/store"
)

// stalled has the call "1" at a, which the site then counts as failed while b runs.
func stalled(t *testing.T, reached bool) (s *site, a, b *node) {
	s = newSite(t, "a", "b")
	a, b = s.nodes["a"], s.nodes["b"]
	b.shutOut.Store(!reached)
	a.custody.Keep("1", []byte("x"))
	a.run()
	time.Sleep(scanInterval)
	a.stop()
	s.do(registry.NodeGone{Instance: a.self})
	b.run()
	time.Sleep(5 * time.Second)
	s.is("1", "b:x")
	return s, a, b
}

func (n *node) thaw() {
	n.custody.stopped = false
	n.do(registry.NodeUp{Instance: n.self})
	n.run()
	time.Sleep(5 * time.Second)
	synctest.Wait()
}

func TestStalledNodeTakesAnUnreachedCallBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, a, b := stalled(t, false)
		if got := a.custody.Owner(t.Context(), "1"); got != Contested {
			t.Errorf("the call is %v", got)
		}
		a.thaw()
		s.is("1", "a:reclaimed")
		if len(a.lost) != 0 || len(a.reclaimed) != 1 || len(b.lost) != 1 || b.custody.Confirm("1") {
			t.Errorf("a lost %v and reclaimed %v; b lost %v", a.lost, a.reclaimed, b.lost)
		}
		a.stop()
		b.stop()
	})
}

func TestStalledNodeDropsAReachedCall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, a, b := stalled(t, true)
		for range 100 { // changes that it cannot replicate any more do not make the call its own
			a.custody.stopped = false
			a.custody.Keep("1", []byte("late"))
			time.Sleep(retryTime)
		}
		a.thaw()
		s.is("1", "b:x")
		if len(a.lost) != 1 || len(a.reclaimed) != 0 || len(b.lost) != 0 {
			t.Errorf("a lost %v and reclaimed %v; b lost %v", a.lost, a.reclaimed, b.lost)
		}
		a.stop()
		b.stop()
	})
}

// A node of 0.2.0 confirms a failover before it gives the call up. The old node passes that state while it catches up with the Raft log.
func TestOldNodeKeepsACallThatOnlyItsStaleLogShowsAsMoved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		past, _, pastB := stalled(t, true)
		pastB.stop()
		s, a, b := stalled(t, true)
		b.custody.Release("1")
		synctest.Wait()
		a.stale.Store(past.state)
		a.catchesUp = true
		a.fresh.Store(true)
		a.thaw()
		s.is("1", "a:reclaimed")
		if len(a.lost) != 0 {
			t.Errorf("a has dropped %v", a.lost)
		}
		a.stop()
		b.stop()
	})
}

// A restarted node gets a call while its Raft log still names an owner from two takeovers ago.
func TestTakeoverSurvivesAStaleLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		past, s := newSite(t, "a", "b", "c"), newSite(t, "a", "b", "c")
		past.nodes["a"].custody.Keep("1", []byte("x"))
		s.nodes["a"].custody.Keep("1", []byte("x"))
		synctest.Wait()
		a, b, c := s.nodes["a"], s.nodes["b"], s.nodes["c"]
		b.shutOut.Store(true)
		c.shutOut.Store(true)
		c.stale.Store(past.state)
		if err := errors.Join(b.custody.Take(t.Context(), b, "1", a.self), c.custody.Take(t.Context(), c, "1", b.self)); err != nil {
			t.Fatal(err)
		}
		c.run()
		time.Sleep(5 * time.Second)
		c.stop()
		if len(c.lost) != 0 {
			t.Errorf("c has dropped %v", c.lost)
		}
	})
}

func TestCallThatEndsWhileContestedIsDropped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, a, b := stalled(t, false)
		a.hungUp.Store(true)
		a.custody.Release("1")
		a.thaw()
		s.is("1", "none")
		if len(b.lost) != 1 || a.custody.Own()+b.custody.Own() != 0 {
			t.Errorf("b lost %v; %d and %d are kept", b.lost, a.custody.Own(), b.custody.Own())
		}
		a.stop()
		b.stop()
	})
}

func TestCallThatWasGivenUpGoesOnIfItsEndpointDoes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, a, b := stalled(t, false)
		b.custody.Release("1")
		a.fresh.Store(true)
		a.thaw()
		s.is("1", "a:reclaimed")
		a.stop()
		b.stop()
	})
}

// The other node confirms between the old one's look and its request. The call has one owner all the same, and the old state is dropped.
func TestConfirmationCrossesTheReclaim(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, a, b := stalled(t, false)
		a.hang = func() {
			a.hang = func() {}
			b.custody.Keep("1", []byte("newer"))
			time.Sleep(time.Millisecond)
		}
		a.thaw()
		d, _ := s.stored("1")
		if s.nodes[d.Owner.Node].custody.Own() != 1 || a.custody.Own()+b.custody.Own() != 1 || !slices.Contains(a.lost, "1") {
			t.Errorf("the site has %s; a has %v and lost %v; b lost %v", s.dialog("1"), a.has, a.lost, b.lost)
		}
		a.stop()
		b.stop()
	})
}

func TestOfferedCallMovesOnlyIfItIsReached(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "a", "b")
		a, b := s.nodes["a"], s.nodes["b"]
		a.run()
		b.run()
		offer := func() error {
			ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
			defer cancel()
			return a.custody.Offer(ctx, "1")
		}
		a.custody.Keep("1", []byte("x"))
		b.shutOut.Store(true)
		if err := offer(); !errors.Is(err, ErrNotReached) || !errors.Is(err, ErrTakenBack) {
			t.Errorf("offer to a node that is shut out: %v", err)
		}
		time.Sleep(3 * scanInterval)
		s.is("1", "a:reclaimed")
		b.shutOut.Store(false)
		if err := offer(); err != nil {
			t.Errorf("second offer: %v", err)
		}
		s.is("1", "b:reclaimed")
		a.stop()
		b.stop()
		if len(a.lost) != 0 || a.custody.Own() != 0 {
			t.Errorf("a lost %v, and keeps %d", a.lost, a.custody.Own())
		}
	})
}

func TestCallsWaitForTheirServiceAddress(t *testing.T) {
	for _, holder := range []string{"b", "c", ""} {
		synctest.Test(t, func(t *testing.T) {
			s := newSite(t, "a", "b", "c")
			a, b, c := s.nodes["a"], s.nodes["b"], s.nodes["c"]
			for _, id := range append(calls(10), store.CallID(registry.LeaseName("a"))) {
				a.custody.Keep(id, []byte("at address 192.0.2.21"))
			}
			synctest.Wait()
			s.do(registry.NodeGone{Instance: a.self})
			b.run()
			c.run()
			time.Sleep(addressTime / 2)
			s.is("call-0", "a:at address 192.0.2.21")
			s.holder.Store(holder)
			time.Sleep(2 * addressTime)
			b.stop()
			c.stop()
			if len(b.has)+len(c.has) != 10 || holder != "" && len(s.nodes[holder].has) != 10 {
				t.Errorf("with the address at %q, b has %d calls and c %d", holder, len(b.has), len(c.has))
			}
		})
	}
}

// The other node can only end such a call, and its endpoint has noticed nothing.
func TestStalledNodeTakesARingingCallBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "a", "b")
		a, b := s.nodes["a"], s.nodes["b"]
		b.shutOut.Store(true)
		a.unanswered.Store(true)
		a.custody.Keep("1", []byte("ringing"))
		a.run()
		time.Sleep(scanInterval)
		a.stop()
		s.do(registry.NodeGone{Instance: a.self})
		b.run()
		time.Sleep(2 * time.Second)
		s.is("1", "b:ringing")
		a.custody.stopped = false
		a.custody.Keep("1", []byte("answered"))
		synctest.Wait()
		a.thaw()
		s.is("1", "a:answered")
		if len(a.lost) != 0 || len(a.reclaimed) != 0 || b.custody.Confirm("1") {
			t.Errorf("a lost %v, and has re-INVITEd %v", a.lost, a.reclaimed)
		}
		a.stop()
		b.stop()
	})
}

func TestALateStateOfACallThatEndedElsewhereIsDropped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "a", "b")
		a, b, thawed := s.nodes["a"], s.nodes["b"], make(chan struct{})
		a.unanswered.Store(true)
		a.custody.Keep("1", []byte("waiting"))
		a.run()
		time.Sleep(2 * scanInterval)
		a.mu.Lock()
		a.hang = func() { <-thawed }
		a.mu.Unlock()
		a.custody.Keep("1", []byte("late"))
		s.do(registry.TakeDialog{Call: "1", From: a.self, To: b.self})
		s.do(registry.Dialogs{Owner: b.self, Changes: []registry.DialogChange{{Call: "1", Drop: true}}})
		time.Sleep(2 * scanInterval)
		close(thawed)
		time.Sleep(2 * scanInterval)
		a.stop()
		s.is("1", "none")
		if len(a.lost) != 1 || a.puts.Load() != 2 || a.custody.Own() != 0 {
			t.Errorf("a has lost %v, put %d states, and keeps %d", a.lost, a.puts.Load(), a.custody.Own())
		}
	})
}
