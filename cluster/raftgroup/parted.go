package raftgroup

import (
	"context"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"github.com/conclave-voice/conclave/internal/fanout"
)

// Two nodes of a site may be partitioned while others reach both. Gossip probes indirectly and considers both live; Raft does not. If one
// of the two leads, the other has no leader and cannot elect one, because most voters have one. So leadership moves to a node that reaches
// all.

// yieldEvery is the minimum time between such transfers. Leadership must not keep moving while RPC reaches all nodes but no node's Raft
// does.
const yieldEvery = time.Minute

// yieldIfPartitioned transfers leadership to a voter that reaches all live members, if this leader does not.
func (s *supervisor) yieldIfPartitioned(ctx context.Context, now time.Time, live map[raft.ServerID]Member, servers []raft.Server) error {
	g := s.g
	if now.Sub(s.asked) < g.cfg.Timing.Election || now.Sub(s.yielded) < yieldEvery {
		return nil
	}
	unanswered := g.leadership.unansweredFor(g.cfg.Timing.Election)
	var all, lost []string
	for _, server := range servers {
		if _, there := live[server.ID]; !there {
			continue
		}
		all = append(all, nodeOf(server.ID))
		if unanswered[server.ID] {
			lost = append(lost, nodeOf(server.ID))
		}
	}
	if len(lost) == 0 {
		return nil
	}
	s.asked = now
	for _, to := range g.successors() {
		if !s.reachesAll(ctx, nodeOf(to.ID), all) {
			continue
		}
		s.yielded = now
		g.logger.Warn("partial partition: this Raft leader cannot reach all nodes of the site; transferring leadership to a node that can",
			"to", nodeOf(to.ID), "unreached", lost)
		return g.handOverTo(to)
	}
	return nil
}

// reachesAll queries whether a node reaches all the given nodes. A slow response counts as no.
func (s *supervisor) reachesAll(ctx context.Context, node string, all []string) bool {
	ctx, cancel := context.WithTimeout(ctx, lookEvery)
	defer cancel()
	a := s.g.forward(ctx, node, request{is: kindReaches, body: []byte(strings.Join(all, "\n"))})
	return a.is == statusDone && len(a.body) == 1 && a.body[0] == 1
}

// reaches answers whether this node reaches the nodes, within the leader's timeout.
func (g *Group) reaches(ctx context.Context, nodes []string) answer {
	ctx, cancel := context.WithTimeout(ctx, lookEvery)
	defer cancel()
	_, missed := fanout.First(ctx, nodes, func(ctx context.Context, node string) (string, bool) {
		return node, node != g.cfg.Node && g.forward(ctx, node, request{is: kindReached}).is != statusDone
	})
	if missed {
		return done([]byte{0})
	}
	return done([]byte{1})
}
