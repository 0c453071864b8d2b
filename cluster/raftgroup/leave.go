package raftgroup

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/internal/pacing"
)

// HandOver transfers leadership, if this node is the leader and another can take over. Call it before Close in a planned stop, so
// that the site gets a new leader without waiting for an election timeout.
func (g *Group) HandOver(ctx context.Context) error {
	handed := make(chan error, 1)
	if err := g.start(func() { handed <- g.handOver() }); err != nil {
		return err
	}
	select {
	case err := <-handed:
		return err
	case <-ctx.Done():
		return fmt.Errorf("transferring leadership: %w", ctx.Err())
	}
}

// handOver takes Timing.Election at most.
func (g *Group) handOver() error {
	if list := g.successors(); len(list) > 0 {
		return g.handOverTo(list[0])
	}
	return nil
}

func (g *Group) handOverTo(to raft.Server) error {
	if g.raft.State() != raft.Leader {
		return nil
	}
	err := g.raft.LeadershipTransferToServer(to.ID, to.Address).Error()
	if err != nil && !errors.Is(err, raft.ErrNotLeader) {
		return fmt.Errorf("transferring leadership to %s: %w", to.ID, err)
	}
	return nil
}

// Leave removes this node from the group for good, and returns once the group continues without it; then call Close. A later run of
// the node, with a higher incarnation, is admitted again. The last node of a site cannot leave: it just stops. Leave waits as long
// as ctx allows, because a voter stays until the others have a majority without it.
func (g *Group) Leave(ctx context.Context) error {
	ctx, end := g.untilClosed(ctx)
	defer end()
	if err := g.remove(ctx, g.cfg.instance()); err != nil && !g.isForgotten(ctx) {
		return fmt.Errorf("leaving the site's Raft group: %w", err)
	}
	for !g.isAlone() && !g.isForgotten(ctx) {
		if !pacing.Sleep(ctx, pacing.Real, lookEvery) {
			return fmt.Errorf("waiting to be removed from the site's Raft group: %w", context.Cause(ctx))
		}
	}
	return nil
}

func (g *Group) isAlone() bool {
	servers := g.raft.GetConfiguration().Configuration().Servers
	return len(servers) == 1 && servers[0].ID == g.self
}

// isForgotten reports whether another node leads and does not list this one as a member. It queries all nodes, because a removed node may
// be the last to learn of its removal, and then knows no leader either.
func (g *Group) isForgotten(ctx context.Context) bool {
	for _, m := range g.cfg.Live() {
		if m.Node == g.cfg.Node {
			continue
		}
		ctx, cancel := context.WithTimeout(ctx, g.cfg.Timing.Election)
		a := g.forward(ctx, m.Node, request{is: kindHas, body: []byte(g.self)})
		cancel()
		if a.is == statusDone && len(a.body) == 1 && a.body[0] == 0 {
			return true
		}
	}
	return false
}

// Remove removes another node from the group for good, and returns once it has lost its vote. It is an operator's decision: a node
// that is merely down rejoins by itself. A removed node that comes back receives the log, but gets no vote and no rooms until an
// admin command returns it to service.
func (g *Group) Remove(ctx context.Context, node string) error {
	ctx, end := g.untilClosed(ctx)
	defer end()
	if err := g.Administer(ctx, registry.RemoveNode(node)); err != nil {
		return fmt.Errorf("removing node %s from the site's Raft group: %w", node, err)
	}
	if err := g.Sync(ctx); err != nil {
		return err
	}
	var n registry.Node
	var known bool
	if err := g.View(func(s *registry.State) { n, known = s.Node(node) }); err != nil {
		return err
	}
	if known {
		if err := g.remove(ctx, n.Instance); err != nil {
			return fmt.Errorf("ending the last run of node %s: %w", node, err)
		}
	}
	for slices.Contains(g.Status().Voters, node) {
		if !pacing.Sleep(ctx, pacing.Real, lookEvery) {
			return fmt.Errorf("waiting for node %s to lose its vote: %w", node, context.Cause(ctx))
		}
	}
	return nil
}

func (g *Group) remove(ctx context.Context, node registry.Instance) error {
	_, err := g.propose(ctx, registry.NodeGone{Instance: node, Left: true})
	return err
}

// successors returns the other voters that are live and respond. Raft alone may choose a dead one, because it only compares log positions.
func (g *Group) successors() (list []raft.Server) {
	live := map[raft.ServerID]bool{}
	for _, m := range g.cfg.Live() {
		live[m.server()] = true
	}
	unanswered := g.leadership.unanswered()
	for _, s := range g.raft.GetConfiguration().Configuration().Servers {
		if isVoter(s) && s.ID != g.self && live[s.ID] && !unanswered[s.ID] {
			list = append(list, s)
		}
	}
	return list
}

// Moves is a liveness check: it reports whether Raft is still running. It returns at once, unless the registry is deadlocked.
func (g *Group) Moves() bool {
	_ = g.View(func(*registry.State) {})
	return g.raft.State() != raft.Shutdown
}

// Status is the state of the group, for operators and metrics.
type Status struct {
	Leader  string // the leading node; empty if there is none
	Leading bool   // this node is the leader
	Term    uint64
	Commit  uint64 // log index
	Group   string
	Voters  []string // nodes
	Spares  []string // non-voters
	// DialogsWaiting is the number of dialog changes queued at this node.
	DialogsWaiting int
	// AppliedBytes is the size of the log entries that this run of the node has applied.
	AppliedBytes uint64
}

// Status returns the state of the group as this node sees it.
func (g *Group) Status() Status {
	leader, _, _ := g.leadership.now()
	status := Status{Leader: nodeOf(leader), Leading: leader == g.self, Term: g.raft.CurrentTerm(),
		Commit: g.raft.CommitIndex(), DialogsWaiting: len(g.dialogs.queue), AppliedBytes: g.machine.bytes.Load()}
	_ = g.View(func(s *registry.State) { status.Group = s.Group() })
	for _, s := range g.raft.GetConfiguration().Configuration().Servers {
		if isVoter(s) {
			status.Voters = append(status.Voters, nodeOf(s.ID))
		} else {
			status.Spares = append(status.Spares, nodeOf(s.ID))
		}
	}
	return status
}

// Leaderless reports whether Status would name no leader. It is cheap enough for each call to ask.
func (g *Group) Leaderless() bool {
	leader, _, _ := g.leadership.now()
	return nodeOf(leader) == ""
}

// LeaderlessFor returns how long this node has known no leader, or 0 if it knows one.
func (g *Group) LeaderlessFor() time.Duration {
	leader, _, lost := g.leadership.now()
	if nodeOf(leader) != "" {
		return 0
	}
	return time.Since(lost)
}
