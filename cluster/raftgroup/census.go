package raftgroup

import (
	"maps"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/conclave-voice/conclave/cluster/registry"
)

// census remembers since when servers and nodes are live or missing.
type census struct {
	seen    map[raft.ServerID]time.Time     // live since
	missing map[raft.ServerID]time.Time     // members that are not live, since
	absent  map[registry.Instance]time.Time // runs in the registry that are not live, since
	reached map[raft.ServerID]struct{}      // servers that have had the whole log
}

func newCensus() *census {
	return &census{seen: map[raft.ServerID]time.Time{}, missing: map[raft.ServerID]time.Time{},
		absent: map[registry.Instance]time.Time{}, reached: map[raft.ServerID]struct{}{}}
}

// update records which members are live at now.
func (c *census) update(now time.Time, live map[raft.ServerID]Member, servers []raft.Server, nodes []registry.Node) {
	liveRuns := map[registry.Instance]bool{}
	lasting := map[raft.ServerID]bool{}
	for id, m := range live {
		liveRuns[m.instance()] = true
		lasting[id] = true
	}
	mark(c.seen, lasting, now)

	missing := map[raft.ServerID]bool{}
	for _, s := range servers {
		if _, ok := live[s.ID]; !ok {
			missing[s.ID] = true
			delete(c.reached, s.ID)
		}
	}
	mark(c.missing, missing, now)

	absent := map[registry.Instance]bool{}
	for _, n := range nodes {
		if !n.Gone && !liveRuns[n.Instance] {
			absent[n.Instance] = true
		}
	}
	mark(c.absent, absent, now)
}

// mark stamps the new keys of current with now, and deletes keys that are not in current.
func mark[K comparable](since map[K]time.Time, current map[K]bool, now time.Time) {
	maps.DeleteFunc(since, func(k K, _ time.Time) bool { return !current[k] })
	for k := range current {
		if _, ok := since[k]; !ok {
			since[k] = now
		}
	}
}

// liveFor returns the servers that have been live for at least d.
func (c *census) liveFor(d time.Duration, now time.Time) map[raft.ServerID]bool {
	return atLeast(c.seen, d, now)
}

// missingFor returns the members that have been missing for at least d.
func (c *census) missingFor(d time.Duration, now time.Time) map[raft.ServerID]bool {
	return atLeast(c.missing, d, now)
}

func atLeast[K comparable](since map[K]time.Time, d time.Duration, now time.Time) map[K]bool {
	long := map[K]bool{}
	for k, t := range since {
		long[k] = now.Sub(t) >= d
	}
	return long
}

// goneFactorWithRaft multiplies Timing.Gone for a node that is missing from gossip but still answers Raft.
const goneFactorWithRaft = 50

// rollCall compares the registry with the live members. It returns the changes for the leader to propose: runs that are up, and runs that
// have ended.
func (c *census) rollCall(now time.Time, gone time.Duration, live map[raft.ServerID]Member,
	servers []raft.Server, nodes []registry.Node, unanswered map[raft.ServerID]bool) []registry.Op {
	var ops []registry.Op
	known := map[string]registry.Node{}
	for _, n := range nodes {
		known[n.Node] = n
	}
	for _, m := range (view{live: live}).sortedLive() {
		n, ok := known[m.Node]
		later := !ok || n.Incarnation < m.Incarnation
		if later || n.Instance == m.instance() && n.Gone && !n.Left {
			ops = append(ops, registry.NodeUp{Instance: m.instance(), Addresses: m.Addresses})
		}
	}
	for _, n := range nodes {
		since, absent := c.absent[n.Instance]
		if !absent {
			continue
		}
		timeout := gone
		if answers(n.Node, servers, unanswered) {
			timeout = goneFactorWithRaft * gone
		}
		if now.Sub(since) >= timeout {
			ops = append(ops, registry.NodeGone{Instance: n.Instance})
		}
	}
	return ops
}

// answers reports whether Raft reaches one of the node's servers.
func answers(node string, servers []raft.Server, unanswered map[raft.ServerID]bool) bool {
	return slices.ContainsFunc(servers, func(s raft.Server) bool { return nodeOf(s.ID) == node && !unanswered[s.ID] })
}
