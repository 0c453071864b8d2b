package standby

import (
	"iter"
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/call/ownership"
)

// pollAnswer is a node's answer to a guard. Its JSON is the format between nodes.
type pollAnswer struct {
	page
	// Nodes are the live ones of its site. They are missing if it knows no Raft leader, and so cannot speak for the site.
	Nodes []string `json:"Nodes,omitempty"`
	Copy  *Copy    `json:"Copy,omitempty"`
	Room  int      `json:"Room"` // see Config.room
	// Addresses are those of the guard's site that the standby site has.
	Addresses []netip.Addr `json:"Addresses,omitempty"`
}

// pendingTime is how long a call waits for the standby site after a start or a stall of its node.
const pendingTime = 3 * time.Second

// contact decides whether the standby site may have taken calls over. It does no I/O.
//
// A poll is a sign of life, so no takeover begins within timing.takeover after an answered one was sent. Once that promise has
// lapsed, only the complete results of all nodes of the standby site restore it.
type contact struct {
	timing  timing
	safe    time.Time // when the last poll was sent that has kept or restored the promise
	lapses  uint64    // that have ended
	ticked  time.Time // when this node last ran
	resumed time.Time // when it started, or a stall ended

	answers   map[string]sentAnswer // by node
	witnesses map[string]time.Time  // by third site: when the last answered poll was sent
}

type sentAnswer struct {
	pollAnswer
	sent time.Time
}

func (c *contact) tick(now time.Time) {
	if now.Sub(c.ticked) > 3*pollInterval {
		c.resumed = now
	}
	c.ticked = now
}

func (c *contact) lapsed(now time.Time) bool { return now.Sub(c.safe) >= c.timing.lapse() }

// outcome fills in the fields about the lapse.
func (c *contact) outcome(f ownership.SiteOutcome, now time.Time) ownership.SiteOutcome {
	if c.lapsed(now) {
		f.Lapse, f.Early = c.lapses+1, now.Sub(c.safe) < c.timing.takeover()
		f.Pending = now.Sub(c.ticked) > 3*pollInterval || now.Sub(c.resumed) < pendingTime
	}
	return f
}

// answered takes the answer of a node of the standby site. thirdSites are those that this node reaches.
func (c *contact) answered(node string, a sentAnswer, thirdSites []string, now time.Time) {
	c.answers[node] = a
	incomplete := func(node string) bool {
		return c.answers[node].Open || now.Sub(c.answers[node].sent) >= c.timing.poll()
	}
	if len(a.Nodes) == 0 || c.lapsed(now) && slices.ContainsFunc(a.Nodes, incomplete) {
		return
	}
	c.renew(a.sent, now)
	c.witnesses = map[string]time.Time{}
	for _, site := range thirdSites {
		c.witnesses[site] = a.sent
	}
}

// witnessed takes the answer of a third site. The standby site takes nothing over unless one of those has missed this site too.
func (c *contact) witnessed(site string, sent, now time.Time) {
	if last, counts := c.witnesses[site]; counts && sent.After(last) && !c.lapsed(now) {
		c.witnesses[site] = sent
		c.renew(slices.MinFunc(slices.Collect(maps.Values(c.witnesses)), time.Time.Compare), now)
	}
}

func (c *contact) renew(sent, now time.Time) {
	if c.lapsed(now) {
		c.lapses++
	}
	if sent.After(c.safe) {
		c.safe = sent
	}
}

// recent yields the nodes that have answered of late.
func (c *contact) recent(now time.Time) iter.Seq2[string, sentAnswer] {
	return func(yield func(string, sentAnswer) bool) {
		for node, a := range c.answers {
			if now.Sub(a.sent) < c.timing.poll() && !yield(node, a) {
				return
			}
		}
	}
}
