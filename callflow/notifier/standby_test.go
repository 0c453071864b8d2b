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
			b.Inherit(a.copyRecords(), []string{"b"}, false)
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
	b.Inherit(copied, []string{"b"}, false)
	s.eventually("the standby site has given up", func() bool { return len(b.records.List("", "")) == 0 })
	k.isServedBy(a, "udp")

	a.stop()
	b.Inherit(copied, []string{"b"}, true)
	k.isServedBy(b, "udp")
}

func TestInheritedSubscriptionYieldsToASiteThatOvertakes(t *testing.T) {
	s, a, b := twoSites(t)
	k := s.phone("ann", "udp", a).watch("bob")
	b.Inherit(a.copyRecords(), []string{"b"}, false)
	k.isServedBy(b, "udp")
	s.write("bob", "busy")
	k.isServedBy(a, "udp")
	s.write("bob", "idle")
	s.owns("a:1 b:0")
	k.shows("idle")
}

func TestSiteThatThawsLeavesItsSubscriptionsToTheStandbySite(t *testing.T) {
	s, a, b := twoSites(t)
	ann := s.phone("ann", "udp", a)
	k := ann.watch("bob")
	b.Inherit(a.copyRecords(), []string{"b"}, false)
	k.isServedBy(b, "udp")
	ann.set(func() { ann.node = b })
	k.subscribe(200)
	a.contact.late.Store(true)
	a.contact.lapse.Store(1)
	s.write("bob", "busy")
	s.owns("a:0 b:1")
	s.write("bob", "idle")
	k.shows("idle")
}
