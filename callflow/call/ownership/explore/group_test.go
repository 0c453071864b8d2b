package explore

import (
	"time"

	"github.com/conclave-voice/conclave/callflow/call/ownership"
)

// These follow package custody and the failure detector.
const (
	failureTime  = 1500 * time.Millisecond
	reclaimDelay = time.Second
	confirmTime  = 2 * time.Second
	confirmLeap  = 1 << 20
)

// checkpoint is the part of call.Snapshot that matters here.
type checkpoint struct {
	by     *leg
	cseq   uint32
	term   int // of the stay
	copied bool
	absent time.Time // since when the phone may be gone

	migrating, passesFence bool
	offerEnds              time.Time
}

// group is a site's Raft group. owner is nil if it does not have the call.
type group struct {
	owner   *node
	run     int
	version int
	state   checkpoint
}

// entry is a node's side of the call's replication.
type entry struct {
	version                          int
	state                            checkpoint
	pending, ended, tentative, known bool
	offered, contested               bool
	contestedAt                      time.Duration
}

type verdict uint8

const (
	mine verdict = iota
	contested
	moved
	over
)

func (n *node) verdict() verdict {
	switch g, e := n.group, n.entry; {
	case g.owner == n && g.run == n.run, g.owner == nil && (e == nil || !e.known || e.ended):
		return mine
	case g.owner == nil:
		return over
	case e != nil && !e.tentative && g.version <= e.version:
		return contested
	}
	return moved
}

func (n *node) keep(state checkpoint) {
	if n.entry == nil {
		n.entry = &entry{}
	}
	e := n.entry
	if e.tentative {
		e.tentative, e.version = false, e.version+confirmLeap
	}
	e.state, e.pending = state, true
}

func (n *node) discard() {
	if n.entry != nil {
		n.entry.ended = true
	}
}

func (n *node) replicated() bool { return n.entry != nil && !n.entry.pending && !n.entry.contested }

// scan is one round of custody.Custody.Run.
func (n *node) scan() {
	switch e := n.entry; {
	case e == nil:
		n.takeOrphan()
	case e.offered:
	case n.verdict() == mine:
		n.replicate()
	case n.verdict() == moved || e.tentative:
		n.lose(false)
	default:
		n.contest(n.verdict() == over)
	}
}

func (n *node) replicate() {
	e := n.entry
	if e.contested && n.leg != nil {
		n.leg.post(ownership.Reclaimed{})
	}
	e.contested, e.known = false, n.group.owner != nil
	switch {
	case e.ended:
		*n.group, n.entry = group{}, nil
	case e.pending:
		e.version++
		e.pending, e.known, *n.group = false, true, group{n, n.run, e.version, e.state}
	}
}

func (n *node) contest(givenUp bool) {
	e := n.entry
	if !e.contested {
		e.contested, e.contestedAt = true, n.now
	}
	switch due := n.now-e.contestedAt >= reclaimDelay; {
	case !e.ended && (n.leg == nil || !n.leg.keeps(givenUp && due)):
		n.lose(givenUp)
	case due && givenUp:
		e.known = false
	case due:
		n.reclaim()
	}
}

func (n *node) reclaim() {
	n.say(n.name, "takes the checkpoint back")
	n.group.owner, n.group.run = n, n.run
}

func (n *node) lose(ended bool) {
	n.entry = nil
	if l := n.leg; l != nil {
		l.superseded, l.endedElsewhere = true, ended
		l.post(ownership.Lost{Why: "the group knows"})
	}
}

func (n *node) takeOrphan() {
	g := n.group
	if g.owner == nil || g.run == g.owner.run && g.owner.inSite() || n.leg != nil {
		n.misses = 0
		return
	}
	if n.misses += step; n.misses > failureTime || g.owner.inSite() {
		n.take()
	}
}

// take makes the node the tentative owner.
func (n *node) take() {
	g := n.group
	g.owner, g.run, n.misses = n, n.run, 0
	n.entry = &entry{version: g.version, tentative: true, known: true}
	n.restore(g.state)
}

// sibling returns the other node of site a, if that can take a call.
func (n *node) sibling() *node {
	for _, other := range n.nodes {
		if other != n && other.group == n.group && n.inSite() && other.inSite() && other.entry == nil && other.leg == nil {
			return other
		}
	}
	return nil
}

// offer is custody.Custody.Offer.
func (l *leg) offer(within time.Duration) func() ownership.Event {
	n, e, deadline := l.node, l.entry, l.now+within
	return func() ownership.Event {
		late := n.now >= deadline || l.byeWaits
		switch {
		case e == nil || !e.offered && (late || n.entry == nil || n.replicated() && n.sibling() == nil):
			return ownership.OfferEnded{Result: ownership.NoTaker}
		case !e.offered && n.replicated():
			e.offered = true
			n.sibling().take()
			return nil
		case e.offered && n.inSite() && n.verdict() >= moved:
			n.entry = nil
			return ownership.OfferEnded{Result: ownership.Moved}
		case !late:
			return nil
		case n.inSite() && n.verdict() == contested:
			e.contested, e.contestedAt = true, n.now
			n.reclaim()
		}
		e.offered = false
		return ownership.OfferEnded{Result: ownership.NotReached}
	}
}

// confirm is custody.Custody.Confirm.
func (l *leg) confirm() func() ownership.Event {
	if l.entry != nil {
		l.keep(l.origin)
	}
	deadline := l.now + confirmTime
	return func() ownership.Event {
		if l.entry == nil || l.replicated() || l.now >= deadline {
			return ownership.Confirmed{Granted: l.entry != nil}
		}
		return nil
	}
}
