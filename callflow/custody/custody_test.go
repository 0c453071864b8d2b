package custody

import (
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/cluster/envelope"
	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/store"
)

// A failed node's calls are distributed: exactly one node takes each, with its last checkpoint.
func TestOrphansAreSharedOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "a", "b", "c")
		a, b, c := s.nodes["a"], s.nodes["b"], s.nodes["c"]
		for _, id := range calls(60) {
			c.custody.Keep(id, []byte("first"))
		}
		synctest.Wait()
		for _, id := range calls(60) {
			c.custody.Keep(id, []byte("latest of "+id))
		}
		synctest.Wait()
		a.run()
		b.run()
		synctest.Wait()
		if len(a.has)+len(b.has) != 0 {
			t.Fatalf("taken from a live node: %v %v", a.has, b.has)
		}
		s.do(registry.NodeGone{Instance: c.self})
		time.Sleep(scanInterval)
		synctest.Wait()
		if len(a.has)+len(b.has) != 60 || len(a.has) < 15 || len(b.has) < 15 {
			t.Errorf("%d and %d calls are taken", len(a.has), len(b.has))
		}
		for _, n := range []*node{a, b} {
			for id, state := range n.has {
				if state != "latest of "+string(id) {
					t.Errorf("%s is taken as %q", id, state)
				}
				s.is(id, n.self.Node+":"+state)
				n.custody.Keep(id, []byte("on"))
			}
		}
		synctest.Wait()
		s.is("call-7", s.dialog("call-7")[:1]+":on")
		// c was alive. It learns once which calls it has lost, and deletes none of them.
		s.do(registry.NodeUp{Instance: c.self})
		c.run()
		time.Sleep(2 * scanInterval)
		synctest.Wait()
		if len(c.lost) != 60 || c.custody.Own() != 0 || c.custody.Owner(t.Context(), "call-7") != Moved {
			t.Errorf("%d calls are known to be lost, %d kept", len(c.lost), c.custody.Own())
		}
		c.custody.Release("call-7")
		synctest.Wait()
		s.is("call-7", s.dialog("call-7")[:1]+":on")
		for _, n := range s.nodes {
			n.stop()
		}
	})
}

func TestCallsOfABridgeStayTogether(t *testing.T) {
	for name, leave := range map[string]func(n *node, ids []store.CallID){
		"failure": func(n *node, _ []store.CallID) { n.do(registry.NodeGone{Instance: n.self}) },
		"shutdown": func(n *node, ids []store.CallID) {
			for _, id := range ids {
				n.custody.Give(n.Context(), id)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s, ids := newSite(t, "a", "b", "c"), calls(60)
				a, b, c := s.nodes["a"], s.nodes["b"], s.nodes["c"]
				for i, id := range ids {
					c.custody.Keep(id, fmt.Append(nil, "in bridge ", i/2))
				}
				a.run()
				b.run()
				synctest.Wait()
				leave(c, ids)
				time.Sleep(scanInterval)
				a.stop()
				b.stop()
				if len(a.has)+len(b.has) != 60 || len(a.has) < 10 || len(b.has) < 10 {
					t.Errorf("%d and %d calls are taken", len(a.has), len(b.has))
				}
				for pair := range slices.Chunk(ids, 2) {
					if a.has[pair[0]] != a.has[pair[1]] {
						t.Errorf("%v are at two nodes", pair)
					}
				}
			})
		})
	}
}

// While a node stalls, its call is taken over, ends, and is deleted from the site's state. The node must not conclude that it still owns
// the call.
func TestTakenCallThatHasEnded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "a", "b")
		a, b := s.nodes["a"], s.nodes["b"]
		a.custody.Keep("1", []byte("x"))
		a.run()
		time.Sleep(scanInterval)
		a.stop()
		if err := b.custody.Take(t.Context(), b, "1", a.self); err != nil {
			t.Fatal(err)
		}
		b.custody.Release("1")
		synctest.Wait()
		s.is("1", "none")
		if a.custody.Owner(t.Context(), "1") != Over {
			t.Error("the node is told that it has the call")
		}
		a.run()
		time.Sleep(reclaimDelay + scanInterval)
		synctest.Wait()
		if len(a.lost) != 1 || a.custody.Own() != 0 {
			t.Errorf("lost are %v, kept %d", a.lost, a.custody.Own())
		}
		a.stop()
	})
}

// A node that does not use its turn delays the others only briefly. A restarted node takes its own calls if it is alone.
func TestEachHasItsTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "a", "b", "c")
		a, c := s.nodes["a"], s.nodes["c"]
		for _, id := range calls(20) {
			c.custody.Keep(id, []byte("x"))
		}
		synctest.Wait()
		s.do(registry.NodeGone{Instance: c.self})
		a.run()
		time.Sleep(turnTime + 2*scanInterval)
		synctest.Wait()
		if len(a.has) != 20 {
			t.Errorf("%d are taken", len(a.has))
		}
		a.stop()
	})
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "a")
		before := s.nodes["a"]
		before.custody.Keep("1", []byte("x"))
		synctest.Wait()
		now := &node{site: s, self: registry.Instance{Node: "a", Incarnation: 2}, has: map[store.CallID]string{}, hang: func() {}}
		now.custody = New(Config{Self: now.self, Group: now, Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger(), Takers: s.live,
			Sealer: envelope.New(s.secrets), Placement: placementOf})
		s.do(registry.NodeUp{Instance: now.self})
		now.run()
		time.Sleep(scanInterval)
		synctest.Wait()
		if now.has["1"] != "x" {
			t.Errorf("has %v", now.has)
		}
		now.stop()
	})
}

// Fast updates are coalesced to the latest, failed writes are retried, and an ended call is eventually deleted.
func TestTheLatestStateIsReplicated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "a")
		a := s.nodes["a"]
		a.run()
		a.hang = func() { time.Sleep(time.Second) }
		for i := range 100 {
			a.custody.Keep("1", fmt.Append(nil, i))
		}
		time.Sleep(5 * time.Second)
		s.is("1", "a:99")
		if n := a.puts.Load(); n > 3 || !a.custody.IsReplicated("1") {
			t.Errorf("%d requests; replicated: %v", n, a.custody.IsReplicated("1"))
		}
		a.mu.Lock()
		a.hang, a.unavailable = func() {}, errors.New("no quorum")
		a.mu.Unlock()
		a.custody.Keep("1", []byte("later"))
		a.custody.Keep("2", []byte("new"))
		a.custody.Keep("3", []byte("short"))
		time.Sleep(10 * time.Second)
		a.custody.Release("3")
		s.is("1", "a:99")
		for _, call := range []store.CallID{"1", "2", "3", "unknown"} {
			if a.custody.IsReplicated(call) {
				t.Errorf("call %s counts as replicated without a quorum", call)
			}
		}
		a.mu.Lock()
		a.unavailable = nil
		a.mu.Unlock()
		time.Sleep(2 * retryTime)
		s.is("1", "a:later")
		s.is("2", "a:new")
		a.mu.Lock()
		a.unavailable = errors.New("no quorum")
		a.mu.Unlock()
		a.custody.Release("1")
		a.custody.Release("2")
		time.Sleep(10 * time.Second)
		a.mu.Lock()
		a.unavailable = nil
		a.mu.Unlock()
		time.Sleep(2 * retryTime)
		s.is("1", "none")
		s.is("2", "none")
		s.is("3", "none")
		if a.custody.Own() != 0 {
			t.Errorf("%d calls are kept", a.custody.Own())
		}
		a.stop()
	})
}

// An oversized checkpoint is not retried.
func TestRefusedStateIsLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "a")
		a := s.nodes["a"]
		var asked atomic.Int32
		a.hang = func() { asked.Add(1) }
		a.unavailable = registry.Invalid
		a.run()
		a.custody.Keep("1", []byte("x"))
		time.Sleep(time.Minute)
		if n := asked.Load(); n != 1 {
			t.Errorf("asked %d times", n)
		}
		a.stop()
	})
}

// A stopping node hands its calls over with their latest state. It skips unresponsive nodes, and hands nothing over if it is alone.
func TestCallsAreHandedOver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "a", "b", "c")
		a := s.nodes["a"]
		s.nodes["b"].dumb = true
		for _, id := range calls(10) {
			a.custody.Keep(id, []byte("first"))
			a.custody.Keep(id, []byte("last"))
			if !a.custody.Give(t.Context(), id) {
				t.Errorf("%s is not given", id)
			}
			s.is(id, "c:last")
		}
		if len(s.nodes["c"].has) != 10 || a.custody.Own() != 0 {
			t.Errorf("has %v, and a %d", s.nodes["c"].has, a.custody.Own())
		}
		s.nodes["c"].dumb = true
		a.custody.Keep("x", []byte("y"))
		if a.custody.Give(t.Context(), "x") || a.custody.Give(t.Context(), "unknown") {
			t.Error("given to nobody")
		}
		s.is("x", "a:y")
		s.do(registry.NodeGone{Instance: s.nodes["b"].self})
		s.do(registry.NodeGone{Instance: s.nodes["c"].self})
		if a.custody.Give(t.Context(), "x") {
			t.Error("given to nobody")
		}
	})
}

// After a lost response, each call still runs at its owner.
func TestLostAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "a", "b")
		a, b := s.nodes["a"], s.nodes["b"]
		a.custody.Keep("1", []byte("x"))
		synctest.Wait()
		b.deaf = errors.New("unknown outcome")
		if err := b.custody.Take(t.Context(), b, "1", a.self); err != nil || b.has["1"] != "x" {
			t.Errorf("%v, has %v", err, b.has)
		}
		if err := b.custody.Take(t.Context(), b, "1", a.self); err == nil {
			t.Error("taken twice")
		}
		b.deaf, b.unavailable = nil, errors.New("no quorum")
		if err := b.custody.Take(t.Context(), b, "2", a.self); err == nil || len(b.has) != 1 {
			t.Errorf("%v, has %v", err, b.has)
		}
		if b.custody.Owner(t.Context(), "1") != Unknown {
			t.Error("a group that does not answer has named an owner")
		}
	})
}

func TestACallThatIsGrantedLateIsTaken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "a", "b")
		a, b := s.nodes["a"], s.nodes["b"]
		a.custody.Keep("1", []byte("x"))
		synctest.Wait()
		b.unavailable = errors.New("no quorum")
		if err := b.custody.Take(t.Context(), b, "1", a.self); err == nil {
			t.Fatal("taken without a quorum")
		}
		b.unavailable = nil
		b.run()
		time.Sleep(time.Minute)
		s.do(registry.TakeDialog{Call: "1", From: a.self, To: b.self}) // the next leader commits the request
		time.Sleep(time.Minute)
		b.stop()
		if b.has["1"] != "x" || len(b.custody.unanswered) != 0 {
			t.Errorf("has %v, waits for %v", b.has, b.custody.unanswered)
		}
	})
}

func TestOrder(t *testing.T) {
	nodes := []string{"a", "b", "c", "d"}
	firsts := map[string]int{}
	for _, id := range calls(400) {
		got := Order(nodes, string(id))
		firsts[got[0]]++
		again := Order([]string{"d", "c", "b", "a"}, string(id))
		if !slices.Equal(got, again) {
			t.Fatalf("%v and %v", got, again)
		}
		without := Order(slices.DeleteFunc(slices.Clone(nodes), func(n string) bool { return n == got[0] }), string(id))
		if !slices.Equal(without, got[1:]) {
			t.Errorf("%v, and without the first %v", got, without)
		}
		for i, n := range got {
			due := time.Duration(i) * turnTime
			if !isDue(nodes, n, string(id), due) || i > 0 && isDue(nodes, n, string(id), due-1) {
				t.Errorf("the turn of %s is not at %v", n, due)
			}
		}
		if isDue(nodes, "stranger", string(id), time.Hour) {
			t.Error("a stranger has a turn")
		}
	}
	for n, count := range firsts {
		if count < 60 {
			t.Errorf("%s is the first of %d calls of 400", n, count)
		}
	}
}
