package notifier

import (
	"sync/atomic"
	"testing"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/call/ownership"
	"github.com/conclave-voice/conclave/replication/feed"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

// contact is a node's contact with its standby site.
type contact struct {
	call.Standby
	lapse atomic.Uint64
	late  atomic.Bool
}

func (c *contact) Outcome(store.CallID, uint64) ownership.SiteOutcome {
	return ownership.SiteOutcome{Lapse: c.lapse.Load(), Early: !c.late.Load()}
}

// twoSites returns nodes that share no records.
func twoSites(t *testing.T) (s *site, own, standby *node) {
	s = newSite(t)
	s.apart = true
	s.cut.Store(true)
	return s, s.start("a"), s.start("b")
}

func (n *node) copyRecords() *officestate.State {
	copied, err := officestate.Open(officestate.Config{Clock: n.site.clock, Logger: hclog.NewNullLogger()})
	n.site.must(err)
	for page := (feed.Page[officestate.Record]{More: true}); page.More; {
		page = n.Changes(page.Next, 1)
		copied.Learn(page.Items)
	}
	return copied
}

func TestStandbySiteContinuesSubscriptions(t *testing.T) {
	for _, network := range []string{"udp", "tcp"} {
		t.Run(network, func(t *testing.T) {
			s, a, b := twoSites(t)
			ann := s.phone("ann", network, a)
			k, ended := ann.watch("bob"), ann.watch("cat")
			ended.subscribe(200, "Expires: 0")
			ended.ends("timeout")
			a.stop()
			b.Inherit("a", a.copyRecords(), []string{"b"}, false)
			if network == "tcp" {
				ann.connect(network, b)
				ann.register("")
			}
			s.write("bob", "busy")
			k.shows("busy")
			s.owns("b:1")
			ann.set(func() { ann.node = b })
			k.subscribe(200)
			k.staysOrdered()
		})
	}
}

func TestSiteThatLivesKeepsItsSubscriptionsUntilItsFenceIsPassed(t *testing.T) {
	s, a, b := twoSites(t)
	k := s.phone("ann", "udp", a).watch("bob")
	copied := a.copyRecords()
	a.contact.lapse.Store(1)
	k.awaits("the fence", func(m message) bool { return m.number("CSeq") > reserved })
	b.Inherit("a", copied, []string{"b"}, false)
	s.eventually("the standby site has given up", func() bool { return len(b.records.List("", "")) == 0 })
	k.isServedBy(a, "udp")

	a.stop()
	b.Inherit("a", copied, []string{"b"}, true)
	k.isServedBy(b, "udp")
}

func TestInheritedSubscriptionYieldsToASiteThatOvertakes(t *testing.T) {
	s, a, b := twoSites(t)
	k := s.phone("ann", "udp", a).watch("bob")
	b.Inherit("a", a.copyRecords(), []string{"b"}, false)
	k.isServedBy(b, "udp")
	s.write("bob", "busy")
	k.isServedBy(a, "udp")
	s.write("bob", "idle")
	s.owns("a:1 b:0")
	k.shows("idle")
}

func TestSiteThatThawsLeavesASubscriptionWhereItWasRefreshed(t *testing.T) {
	s, a, b := twoSites(t)
	ann := s.phone("ann", "udp", a)
	k := ann.watch("bob")
	b.Inherit("a", a.copyRecords(), []string{"b"}, false)
	k.isServedBy(b, "udp")
	ann.set(func() { ann.node = b })
	k.subscribe(200)
	a.contact.late.Store(true)
	a.contact.lapse.Store(1)
	s.write("bob", "busy")
	s.owns("a:0 b:1")
	if count, _ := b.handBackTo(a); count != 0 {
		t.Error("it was handed back")
	}
	s.write("bob", "idle")
	k.shows("idle")
}

func (n *node) handBackTo(home *node) (count int, probe func()) {
	probe, err := n.HandBack(home.name, func(batch []Returned) error {
		count = len(batch)
		return home.TakeBack(batch, []string{home.name})
	})
	n.site.must(err)
	return count, probe
}

func TestSiteThatReturnsGetsItsSubscriptionsBack(t *testing.T) {
	for _, fault := range []string{"freeze", "crash"} {
		t.Run(fault, func(t *testing.T) {
			s, a, b := twoSites(t)
			k := s.phone("ann", "udp", a).watch("bob")
			b.Inherit("a", a.copyRecords(), []string{"b"}, false)
			k.isServedBy(b, "udp")
			if fault == "crash" {
				a.stop()
				a = s.start("a")
			}
			a.contact.late.Store(true)
			a.contact.lapse.Store(1)
			a.fence()
			if _, err := b.HandBack("a", func(batch []Returned) error { return a.TakeBack(batch, nil) }); err == nil {
				t.Error("a site without nodes has taken it")
			}
			_, probe := b.handBackTo(a)
			if homes := b.Homes(); len(homes) > 0 {
				t.Errorf("still due to %v", homes)
			}
			k.isServedBy(a, "udp")
			probe()
			s.owns("a:1 b:0")
			a.fencesAgain(k)
		})
	}
}

// fencesAgain checks that a subscription has precedence in the next partition.
func (n *node) fencesAgain(k *key) {
	ceiling := int(n.records.List("", "")[0].Value.Ceiling)
	n.contact.late.Store(false)
	n.contact.lapse.Add(1)
	k.awaits("the fence", func(m message) bool { return m.number("CSeq") > ceiling })
}

func TestSiteThatInheritsItsOwnSubscriptionHasPrecedence(t *testing.T) {
	s, a, b := twoSites(t)
	k := s.phone("ann", "udp", a).watch("bob")
	b.Inherit("a", a.copyRecords(), []string{"b"}, false)
	k.isServedBy(b, "udp")
	a.Inherit("b", b.copyRecords(), []string{"a"}, false)
	k.isServedBy(a, "udp")
	a.fencesAgain(k)
}

func TestSubscriptionReturnsOnlyWithAPhoneThatHasMoved(t *testing.T) {
	s, a, b := twoSites(t)
	ann := s.phone("ann", "tcp", a)
	k := ann.watch("bob")
	a.stop()
	b.Inherit("a", a.copyRecords(), []string{"b"}, false)
	ann.connect("tcp", b)
	ann.register("")
	k.isServedBy(b, "tcp")
	s.eventually("the phone responds at the standby site", func() bool { due, _ := b.nextReturns("a"); return len(due) == 0 })

	a = s.start("a")
	ann.connect("tcp", a)
	ann.register("")
	s.write("bob", "busy")
	s.eventually("it is handed back", func() bool { count, _ := b.handBackTo(a); return count == 1 })
	k.isServedBy(a, "tcp")
}
