package admin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/cluster/raftgroup"
	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/store"
)

const (
	methodRemove = "node.remove"
	methodForget = "node.forget"
)

const (
	// removeTimeout allows for a change of the leader.
	removeTimeout = 10 * time.Second
	// resignTimeout exceeds the 10 s or so for which a voter that has just died keeps its vote.
	resignTimeout = 15 * time.Second
)

// Remover takes nodes out of the cluster permanently.
type Remover struct {
	local
	executor    *executor
	gossip      Gossip
	raftMembers func() []raftgroup.Member

	mu        sync.Mutex
	abandoned map[string]bool // nodes whose removal failed for lack of a quorum
}

// StillRunning is the error for an attempt to remove a live node. It wraps membership.ErrNotNow.
func StillRunning(node string) error {
	return fmt.Errorf("%w: node %s is still running; drain it with conclave nodes drain %s, stop it when it has no calls, "+
		"and then remove it", membership.ErrNotNow, node, node)
}

func (r *Remover) serve(s *rpc.Server, authorize Authorizer) {
	rpc.Receive(s, methodRemove, func(ctx context.Context, _ certs.Identity, node store.Place) error {
		if err := authorize(ctx); err != nil {
			return err
		}
		if node.Site != r.self.Site {
			return fmt.Errorf("node %q of site %s: %w", node.Node, r.self.Site, store.ErrNotFound)
		}
		return r.Remove(ctx, node)
	})
	rpc.Receive(s, methodForget, func(ctx context.Context, peer certs.Identity, node store.Place) error {
		if peer.Site != node.Site {
			if err := authorize(ctx); err != nil {
				return err
			}
		}
		r.forget(node)
		return nil
	})
}

// Remove removes a node that is not running. It is idempotent, and completes an interrupted removal.
func (r *Remover) Remove(ctx context.Context, node store.Place) error {
	if m, known := r.view.Find(node.Site, node.Node); known && m.Alive && !m.Left {
		return StillRunning(node.Node)
	}
	var err error
	switch {
	case node.Site == r.self.Site:
		err = r.removeFromRaft(ctx, node.Node)
	case len(r.view.OtherSites()[node.Site]) > 0:
		err = r.forward(ctx, node.Site, methodRemove, node)
	default:
		r.logger.Warn("removal not recorded: the node's site has no live node; if the site comes back, so does the node",
			"node", node.Node, "site", node.Site)
	}
	switch {
	case errors.Is(err, raftgroup.ErrNoQuorum) && node.Site == r.self.Site:
		return r.abandon(node.Node)
	case err != nil:
		return err
	}
	r.forgetEverywhere(ctx, node)
	return nil
}

func (r *Remover) removeFromRaft(ctx context.Context, node string) error {
	ctx, cancel := context.WithTimeout(ctx, removeTimeout)
	defer cancel()
	if err := r.group.Remove(ctx, node); err != nil {
		return err
	}
	return r.executor.applyOnSite(ctx)
}

// abandon handles a removal without a quorum, and returns the operator's next step as an error. Once all other voters are
// abandoned and this node is the last of its site, it re-creates the Raft group at its next start.
func (r *Remover) abandon(node string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.abandoned[node] = true
	noQuorum := fmt.Errorf("%w: the site has no quorum without node %s", membership.ErrNotNow, node)
	if len(r.otherRaftMembers()) > 0 {
		return fmt.Errorf("%w. If it is permanently lost, re-create the site from the remaining nodes, as docs/operator/operations.md describes, "+
			"and then remove it", noQuorum)
	}
	voters := slices.DeleteFunc(r.group.Status().Voters, func(v string) bool { return v == r.self.Node || r.abandoned[v] })
	if len(voters) > 0 {
		return fmt.Errorf("%w and %s. Start one of them or, if they are permanently lost, remove them all",
			noQuorum, strings.Join(voters, ", "))
	}
	if err := r.group.BeginAnew(); err != nil {
		return err
	}
	return fmt.Errorf("%w. Node %s is the last one, and re-creates the site when it starts: restart it, and then remove %s",
		noQuorum, r.self.Node, node)
}

// forgetEverywhere drops a node from the member lists of all live nodes. A node that misses this drops it within a day.
func (r *Remover) forgetEverywhere(ctx context.Context, node store.Place) {
	ctx, cancel := context.WithTimeout(ctx, notifyTimeout)
	defer cancel()
	r.forget(node)
	fanout.EachLimited(membership.FanOut, r.view.Peers(), func(peer certs.Identity) {
		if _, err := rpc.CallAsUser[store.Place, struct{}](ctx, r.client, peer, methodForget, node); err != nil {
			r.logger.Debug("cannot notify a node of a removal; it lists the removed node for up to a day",
				"node", peer.Node, "removed", node.Node, "error", err)
		}
	})
}

func (r *Remover) forget(node store.Place) {
	r.gossip.Forget(node.Site, node.Node)
	r.logger.Info("node removed by an operator", "node", node.Node, "site", node.Site)
}

// warnOfReturned logs removed nodes that are running again, except those in warned. It returns all of them.
func (r *Remover) warnOfReturned(warned map[string]bool) map[string]bool {
	returned := map[string]bool{}
	for _, m := range r.otherRaftMembers() {
		if !isRemoved(r.group, m.Node) {
			continue
		}
		returned[m.Node] = true
		if !warned[m.Node] {
			r.logger.Warn("a node that was removed is back: it does not vote or take calls. "+
				"Stop it, or return it to service with conclave nodes undrain "+m.Node, "node", m.Node)
		}
	}
	return returned
}

// Resign is called at shutdown. A drained node may never return, so it gives up its Raft vote if the other live nodes
// would have no majority.
func (r *Remover) Resign() {
	var drained bool
	_ = r.group.View(func(s *registry.State) { drained = s.AdminCommand(registry.DrainNode, r.self.Node).On })
	voters, others, voting := r.group.Status().Voters, r.otherRaftMembers(), 0
	for _, m := range others {
		if slices.Contains(voters, m.Node) {
			voting++
		}
	}
	if !drained || !slices.Contains(voters, r.self.Node) || len(others) == 0 || 2*voting > len(voters) {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), resignTimeout)
	defer cancel()
	if err := r.group.Leave(ctx); err != nil {
		r.logger.Warn("the site has no quorum without this node: start it again, or re-create the site", "error", err)
	}
}

func (r *Remover) otherRaftMembers() []raftgroup.Member {
	return slices.DeleteFunc(r.raftMembers(), func(m raftgroup.Member) bool { return m.Node == r.self.Node })
}

func isRemoved(group *raftgroup.Group, node string) (removed bool) {
	_ = group.View(func(s *registry.State) { removed = s.Removed(node) })
	return removed
}
