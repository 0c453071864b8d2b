package clustering

import (
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/raftgroup"
	"github.com/conclave-voice/conclave/sites/reach"
)

// Timing has the failure-detection timeouts. All other timeouts between nodes scale with them. Nodes may differ in
// their Timing: the quickest detects a failure first.
type Timing struct {
	Node time.Duration // silence after which a node of the same site counts as dead
	Site time.Duration // silence after which another site counts as down
	Hold time.Duration // hold-down: how long a failed site must respond without a gap before it is used again
}

// DefaultTiming is for nodes on one network, and links between sites with round trips of up to
// 0.4 s.
func DefaultTiming() Timing {
	return Timing{Node: 1500 * time.Millisecond, Site: 2750 * time.Millisecond, Hold: 15 * time.Second}
}

// The bounds. A busy machine can stall a healthy node for about 0.5 s.
const (
	minNode, maxNode = time.Second, 10 * time.Second
	minSite, maxSite = 2 * time.Second, time.Minute
	maxHold          = time.Hour
	// maxElection keeps callers' waits short while the site has no leader, and the leader's heartbeats frequent enough
	// for a follower with minNode. A change of the leader is harmless.
	maxElection = 800 * time.Millisecond
)

// Validate returns an error that names the flag, the value and the fix.
func (t Timing) Validate() error {
	switch {
	case t.Node < minNode || t.Node > maxNode:
		return fmt.Errorf("--node-timeout %v: write %v to %v; with less, a busy node would be declared dead; "+
			"callers of a dead node hear silence for this long", t.Node, minNode, maxNode)
	case t.Site < minSite || t.Site > maxSite:
		return fmt.Errorf("--site-timeout %v: write %v to %v; with less, a few lost packets would mark a site down",
			t.Site, minSite, maxSite)
	case t.Hold < t.Site || t.Hold > maxHold:
		return fmt.Errorf("--site-hold-down %v: write a time from --site-timeout, which is %v, to %v; "+
			"with less, a failed site would be used again before it is known to respond", t.Hold, t.Site, maxHold)
	}
	return nil
}

// scale multiplies d by t/standard.
func scale(d, t, standard time.Duration) time.Duration {
	return time.Duration(int64(d) / int64(time.Microsecond) * int64(t) / int64(standard) * int64(time.Microsecond))
}

func (t Timing) ofNode(d time.Duration) time.Duration { return scale(d, t.Node, DefaultTiming().Node) }
func (t Timing) ofSite(d time.Duration) time.Duration { return scale(d, t.Site, DefaultTiming().Site) }

// focusTimeout is how long a focus may be silent before its callers are moved.
func (t Timing) focusTimeout(own bool) time.Duration {
	if own {
		return t.Node
	}
	return t.ofSite(1500 * time.Millisecond)
}

// raft has the timeouts for elections and for declaring a node gone.
func (t Timing) raft() raftgroup.Timing {
	return raftgroup.Timing{Election: min(t.ofNode(500*time.Millisecond), maxElection), Gone: t.ofNode(200 * time.Millisecond)}
}

func (t Timing) localGossip() gossip.Timing {
	g := gossip.LocalTiming()
	g.ProbeInterval, g.ProbeTimeout = t.ofNode(g.ProbeInterval), t.ofNode(g.ProbeTimeout)
	return g
}

func (t Timing) wideGossip() gossip.Timing {
	g := gossip.WideTiming()
	g.ProbeInterval, g.ProbeTimeout, g.StreamTimeout = t.ofSite(g.ProbeInterval), t.ofSite(g.ProbeTimeout), t.ofSite(g.StreamTimeout)
	return g
}

// probes returns the interval and the thresholds of the probes of other sites.
func (t Timing) probes() (every time.Duration, c reach.Config) {
	c = reach.DefaultConfig()
	for _, d := range []*time.Duration{&c.Timeout, &c.Slack, &c.Calm, &c.AskEvery} {
		*d = t.ofSite(*d)
	}
	c.Hold, c.MaxHold = t.Hold, max(c.MaxHold, 4*t.Hold)
	c.ForgetAfter = max(c.ForgetAfter, 2*c.MaxHold)
	return t.ofSite(500 * time.Millisecond), c
}

// takeoverTime is what the other nodes need to elect a leader and to take a node's calls over, once it counts as dead.
const takeoverTime = 3 * time.Second

// takeoverWithin returns how long the other nodes may still need to take over a call that a node without a leader answered age ago, or 0.
// They do not know a call that is younger than the partition.
func (t Timing) takeoverWithin(leaderlessFor, age time.Duration) time.Duration {
	if leaderlessFor == 0 || leaderlessFor > age {
		return 0
	}
	return max(0, t.Node+takeoverTime-leaderlessFor)
}
