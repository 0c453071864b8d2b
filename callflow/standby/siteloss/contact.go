package siteloss

import (
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/call/ownership"
)

// pendingTime is how long a call waits for the standby site after a start or a stall of its node.
const pendingTime = 3 * time.Second

// Contact decides whether the standby site may have taken calls over.
//
// A poll is a sign of life, so no takeover begins within Timing.Takeover after an answered one was sent. Once that promise has
// lapsed, only the complete results of all nodes of the standby site restore it.
type Contact struct {
	Timing  Timing
	safe    time.Time // when the last poll was sent that has kept or restored the promise
	lapses  uint64    // that have ended
	ticked  time.Time // when this node last ran
	resumed time.Time // when it started, or a stall ended

	answers   map[string]Answer    // by node
	direct    time.Time            // when the last poll was sent that the standby site itself has answered
	kept      time.Time            // likewise, before the current lapse
	witnesses map[string]time.Time // by third site: when the last answered poll was sent
}

// Answer is the answer of a node of the standby site to a poll.
type Answer struct {
	Sent time.Time
	// Nodes are the live ones of its site. They are missing if it knows no Raft leader, and so cannot speak for the site.
	Nodes []string
	// Open is set if it has more results, or takeovers under way.
	Open bool
}

// Tick notes that the node runs. Call it with each round of polls.
func (c *Contact) Tick(now time.Time) {
	if now.Sub(c.ticked) > 3*PollInterval {
		c.resumed = now
	}
	c.ticked = now
}

func (c *Contact) lapsed(now time.Time) bool { return now.Sub(c.safe) >= c.Timing.lapse() }

// Outcome fills in the fields about the lapse.
func (c *Contact) Outcome(f ownership.SiteOutcome, now time.Time) ownership.SiteOutcome {
	if c.lapsed(now) {
		f.Lapse, f.Early = c.lapses+1, now.Sub(c.safe) < c.Timing.Takeover()
		f.Silence = now.Sub(c.kept)
		f.Pending = now.Sub(c.ticked) > 3*PollInterval || now.Sub(c.resumed) < pendingTime
	}
	return f
}

// Answered takes the answer of a node of the standby site. thirdSites are those that this node reaches.
func (c *Contact) Answered(node string, a Answer, thirdSites []string, now time.Time) {
	if c.answers == nil {
		c.answers = map[string]Answer{}
	}
	c.answers[node] = a
	if len(a.Nodes) > 0 && a.Sent.After(c.direct) {
		c.direct = a.Sent
	}
	incomplete := func(node string) bool {
		return c.answers[node].Open || now.Sub(c.answers[node].Sent) >= c.Timing.Poll()
	}
	if len(a.Nodes) == 0 || c.lapsed(now) && slices.ContainsFunc(a.Nodes, incomplete) {
		return
	}
	c.renew(a.Sent, now)
	c.kept = c.direct
	c.witnesses = map[string]time.Time{}
	for _, site := range thirdSites {
		c.witnesses[site] = a.Sent
	}
}

// Witnessed takes the answer of a third site. The standby site takes nothing over unless one of those has missed this site too.
func (c *Contact) Witnessed(site string, sent, now time.Time) {
	if last, counts := c.witnesses[site]; counts && sent.After(last) && !c.lapsed(now) {
		c.witnesses[site] = sent
		c.renew(slices.MinFunc(slices.Collect(maps.Values(c.witnesses)), time.Time.Compare), now)
	}
}

func (c *Contact) renew(sent, now time.Time) {
	if c.lapsed(now) {
		c.lapses++
	}
	if sent.After(c.safe) {
		c.safe = sent
	}
}

// NeedsWitnesses reports whether third sites are to be polled too: while the standby site is silent, and after a start or a stall.
func (c *Contact) NeedsWitnesses(now time.Time) bool {
	return now.Sub(c.direct) >= SuspicionTime || now.Sub(c.resumed) <= 2*pendingTime
}

// Witnesses returns the third sites that were reachable at the last contact.
func (c *Contact) Witnesses() iter.Seq[string] { return maps.Keys(c.witnesses) }
