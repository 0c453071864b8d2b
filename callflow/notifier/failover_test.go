package notifier

import (
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/conclave-voice/conclave/media/addresses"
	"github.com/conclave-voice/conclave/replication/officestate"
)

// staysOrdered fails if the phone has seen a version or a CSeq go backwards.
func (k *key) staysOrdered() {
	k.phone.Helper()
	k.phone.set(func() {
		for i := 1; i < len(k.attempted); i++ {
			if k.attempted[i] < k.attempted[i-1] {
				k.phone.Errorf("CSeq %d follows %d", k.attempted[i], k.attempted[i-1])
			}
		}
		for i := 1; i < len(k.notified); i++ {
			if was, is := firstNumber(k.notified[i-1].body), firstNumber(k.notified[i].body); is <= was {
				k.phone.Errorf("version %d follows %d", is, was)
			}
		}
	})
}

func (n *node) learnsOf(owner string) {
	n.site.Helper()
	n.site.eventually(n.name+" knows a record of "+owner, func() bool {
		n.mu.Lock()
		defer n.mu.Unlock()
		return n.owners[owner]
	})
}

func TestStandInContinuesAndRestartedNodeToo(t *testing.T) {
	s := newSite(t)
	a, b, c := s.start("a"), s.start("b"), s.start("c")
	k := s.phone("ann", "udp", b).watch("bob")
	s.write("bob", "busy")
	k.shows("busy")
	b.stop()
	k.isServedBy(a, "udp")
	k.shows("busy")
	s.owns("a:1 c:0")

	s.change(func() { delete(s.nodes, "c") }) // so that it does not notice the restart
	c.stop()
	a.stop()
	a = s.start("a")
	k.isServedBy(a, "udp")
	s.write("bob", "idle")
	k.shows("idle")
	k.staysOrdered()
}

func TestCeilingRisesWithFewWrites(t *testing.T) {
	s := newSite(t)
	a, b := s.start("a"), s.start("b")
	k := s.phone("ann", "udp", b).watch("bob")
	var writes atomic.Int32
	b.records.Watch(func(officestate.Key) { writes.Add(1) })
	for i, version := 0, 0; version <= reserved; i++ {
		s.write("bob", fmt.Sprint(i))
		k.phone.set(func() { version = firstNumber(k.last().body) })
	}
	if n := writes.Load(); n > 3 {
		t.Errorf("%d writes", n)
	}
	s.replicate()
	b.stop()
	k.isServedBy(a, "udp")
	k.staysOrdered()
}

func TestAnyNodeAcceptsTheRefresh(t *testing.T) {
	s := newSite(t)
	a, b := s.start("a"), s.start("b")
	ann := s.phone("ann", "udp", a)
	k := ann.watch("bob")
	ann.set(func() { ann.node = b })
	k.subscribe(200)
	k.isServedBy(b, "udp")
	s.owns("a:0 b:1")
	ann.set(func() { ann.node = a })
	k.subscribe(200, "Expires: 0")
	k.ends("timeout")
	s.owns("a:0 b:0")
}

func TestSubscriptionFollowsItsServiceAddress(t *testing.T) {
	s := newSite(t)
	a, b := s.start("a"), s.start("b")
	k, other := s.phone("ann", "udp", a).watch("bob"), s.phone("cat", "tcp", a).watch("bob")
	b.learnsOf("a")
	b.addresses.Set([]addresses.Served{{Addr: a.address("udp").Addr()}})
	k.isServedBy(b, "udp")
	s.owns("a:1 b:1")
	s.write("bob", "busy")
	k.shows("busy")
	other.shows("busy")
	k.staysOrdered()
}

func TestNotifyInFlightIsReplacedWhenItsServiceAddressReturns(t *testing.T) {
	s := newSite(t)
	a := s.start("a")
	k := s.phone("ann", "udp", a).watch("bob")
	var cancelled atomic.Bool
	a.mu.Lock()
	for _, sub := range a.table.byID { // a real one times out too soon to tell
		sub.cancel = func() { cancelled.Store(true) }
	}
	a.mu.Unlock()
	a.addresses.Set([]addresses.Served{{Addr: a.address("udp").Addr()}})
	k.phone.eventually("the NOTIFY is cancelled", cancelled.Load)
}

func TestSubscriptionFollowsTheRegistration(t *testing.T) {
	for _, c := range []struct{ name, network, instance, to string }{
		{"new connection to a third node", "tcp", "", "c"},
		{"new connection to the stand-in", "tcp", "<urn:uuid:1>", "a"},
		{"new port of a NAT", "udp", "<urn:uuid:1>", "c"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newSite(t)
			s.start("a")
			s.start("c")
			b := s.start("b")
			ann := s.phone("ann", c.network, b)
			ann.register(c.instance)
			keys := []*key{ann.watch("bob"), ann.watch("cat")}
			ann.connect(c.network, s.nodes[c.to])
			b.stop()
			s.owns("a:2")
			s.write("bob", "busy")
			ann.register(c.instance)
			for _, k := range keys {
				k.isServedBy(s.nodes[c.to], c.network)
				k.staysOrdered()
			}
			keys[0].shows("busy")
		})
	}
}

func TestSubscriptionReturnsToTheConnectionAfterEveryStall(t *testing.T) {
	s := newSite(t)
	a, b := s.start("a"), s.start("b")
	ann := s.phone("ann", "tcp", b)
	ann.register("")
	k := ann.watch("bob")
	for _, text := range []string{"after the first", "after the second"} {
		a.learnsOf("b")
		s.change(func() { s.dead["b"] = true })
		s.owns("a:1 b:0")
		s.change(func() { s.dead["b"] = false })
		s.write("bob", text)
		k.shows(text)
		s.owns("a:0 b:1")
	}
}

// Each side of a partition takes the other for dead, and both reach the phone.
func TestNodeWithALeaderWinsAPartition(t *testing.T) {
	s := newSite(t)
	a, b := s.start("a"), s.start("b")
	k := s.phone("ann", "udp", a).watch("bob")
	b.learnsOf("a")
	b.leaderless.Store(true)
	s.cut.Store(true)
	k.isServedBy(b, "udp")
	s.write("bob", "busy")
	k.isServedBy(a, "udp")
	s.write("bob", "idle")
	k.shows("idle")
	k.isServedBy(a, "udp")

	s.cut.Store(false)
	s.owns("a:1 b:0")
	s.write("bob", "busy again")
	k.shows("busy again")
}

// The node with the lower CSeq has the later record, because the phone has refreshed there.
func TestWinnerContinuesAboveTheLoser(t *testing.T) {
	s := newSite(t)
	a, b := s.start("a"), s.start("b")
	k := s.phone("ann", "udp", a).watch("bob")
	b.learnsOf("a")
	a.leaderless.Store(true)
	b.leaderless.Store(true)
	s.cut.Store(true)
	k.isServedBy(b, "udp")
	s.clock.Advance(sweepInterval)
	k.subscribe(200)
	s.cut.Store(false)
	k.isServedBy(a, "udp")
	s.owns("a:1 b:0")
}
