package admin

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/sites/probe"
	"github.com/conclave-voice/conclave/sites/reach"
	"github.com/conclave-voice/conclave/store/durable"
)

const methodApply = "orders.obey"

// Drain is a node's drain state.
type Drain struct {
	On bool
	// Until is when the remaining calls are ended, or zero for never.
	Until time.Time
	// Removed means that the node was removed from the cluster or revoked, but is still running.
	Removed bool
}

// nodeState is the effect of the commands on this node.
type nodeState struct {
	drain     Drain
	overrides map[string]registry.Mode // by site
}

// savedCommands are the commands that the node applied last. A node that starts without a quorum cannot know which
// entries of its log are committed, and uses these until it does.
type savedCommands struct {
	Group    string                  `json:"Group"` // the Raft group that Index refers to
	Index    uint64                  `json:"Index"`
	Commands []registry.AdminCommand `json:"Orders"`
}

// aheadOf reports whether the registry has not caught up with the saved commands yet.
func (c savedCommands) aheadOf(s *registry.State) bool {
	return s.Index() < c.Index && (s.Group() == "" || s.Group() == c.Group)
}

// executor applies the commands in the site's registry to this node.
type executor struct {
	local
	bundle        *certs.Bundle
	gossip        Gossip
	prober        *probe.Prober
	drainChanged  func(Drain)
	file, raftDir string

	mu       sync.Mutex
	applied  nodeState
	saved    savedCommands
	relayed  registry.AdminCommand // this site's drain as other sites know it; zero if none does
	expelled bool                  // the site was re-created without this node, and has removed it
}

func (e *executor) load() {
	var err error
	if e.saved, err = durable.ReadJSON[savedCommands](e.file); err != nil {
		e.logger.Error("cannot read the saved admin commands; starting without them", "error", err)
	}
}

func (e *executor) serve(s *rpc.Server) {
	rpc.Receive(s, methodApply, func(ctx context.Context, peer certs.Identity, _ struct{}) error {
		if err := e.bundle.SameSite()(peer); err != nil {
			return err
		}
		return e.syncAndApply(ctx)
	})
}

// submit commits a command, and returns when the responsive nodes of the site have applied it.
func (e *executor) submit(ctx context.Context, o registry.AdminCommand) error {
	if err := e.group.Administer(ctx, o); err != nil {
		return fmt.Errorf("cannot commit the command to the site's Raft log: %w", err)
	}
	return e.applyOnSite(ctx)
}

// applyOnSite makes the live nodes of the site apply all committed commands.
func (e *executor) applyOnSite(ctx context.Context) error {
	if err := e.syncAndApply(ctx); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, notifyTimeout)
	defer cancel()
	fanout.Each(e.view.SitePeers(), func(node certs.Identity) {
		if err := rpc.Send(ctx, e.client, node, methodApply, struct{}{}); err != nil {
			e.logger.Warn("node did not respond; it will apply the admin command later", "node", node.Node, "error", err)
		}
	})
	return nil
}

func (e *executor) syncAndApply(ctx context.Context) error {
	if err := e.group.Sync(ctx); err != nil {
		return err
	}
	e.apply()
	return nil
}

// applyRelayed applies this site's drain as another site reports it, even if the registry cannot commit it.
func (e *executor) applyRelayed(o registry.AdminCommand) {
	e.mu.Lock()
	if o.Serial > e.relayed.Serial {
		e.relayed = o
	}
	e.mu.Unlock()
	e.apply()
}

func (e *executor) applyExpulsion() {
	e.mu.Lock()
	e.expelled = true
	e.mu.Unlock()
	e.apply()
}

// apply acts on the difference between the commands and the applied state.
func (e *executor) apply() {
	e.mu.Lock()
	defer e.mu.Unlock()
	commands, err := e.commands()
	if err != nil {
		return // the group is closed
	}
	next := stateOf(e.self, commands)
	revoked := e.bundle.SelfRevoked(nil)
	if revoked != nil {
		next.drain.On, next.drain.Removed = true, true
	}
	if next.drain != e.applied.drain {
		e.gossip.SetDraining(next.drain.On)
		e.drainChanged(next.drain)
	}
	if next.drain.Removed && !e.applied.drain.Removed {
		e.logRemoval(revoked)
	}
	for site := range e.applied.overrides {
		if _, still := next.overrides[site]; !still {
			e.override(site, reach.Auto)
		}
	}
	for site, mode := range next.overrides {
		if was, known := e.applied.overrides[site]; !known || was != mode {
			e.override(site, proberModes[mode])
		}
	}
	e.applied = next
}

// commands returns those of the registry, or the saved ones while it is behind, and those learned from other nodes.
// The caller holds mu.
func (e *executor) commands() ([]registry.AdminCommand, error) {
	current := e.saved
	err := e.group.View(func(s *registry.State) {
		if !e.saved.aheadOf(s) {
			current = savedCommands{Group: s.Group(), Index: s.Index(), Commands: s.AdminCommands()}
		}
	})
	if err != nil {
		return nil, err
	}
	if !slices.Equal(current.Commands, e.saved.Commands) {
		if err := durable.WriteJSON(e.file, current); err != nil {
			e.logger.Error("cannot save admin commands; they will not apply after a restart without a quorum", "error", err)
		}
	}
	e.saved = current
	commands := slices.Clone(current.Commands)
	if e.relayed.Serial != 0 {
		commands = append(commands, e.relayed)
	}
	if e.expelled {
		commands = append(commands, registry.RemoveNode(e.self.Node))
	}
	return commands, nil
}

// stateOf returns the effect of commands on a node.
func stateOf(node certs.Identity, commands []registry.AdminCommand) nodeState {
	state := nodeState{overrides: map[string]registry.Mode{}}
	var siteDrain registry.AdminCommand
	for _, o := range commands {
		switch {
		case o.Kind == registry.DrainNode && o.Name == node.Node:
			state.drain.On, state.drain.Removed = o.On, o == registry.RemoveNode(o.Name)
		case o.Kind == registry.DrainSite && o.Name == node.Site && o.Serial > siteDrain.Serial:
			siteDrain = o
		case o.Kind == registry.Verdict:
			state.overrides[o.Name] = o.Mode
		}
	}
	state.drain.On = state.drain.On || siteDrain.On
	if siteDrain.On && siteDrain.Until > 0 {
		state.drain.Until = time.Unix(int64(siteDrain.Until), 0)
	}
	return state
}

func (e *executor) override(site string, mode reach.Mode) {
	if err := e.prober.Force(site, mode); err != nil {
		e.logger.Error("cannot apply a site override", "error", err)
	}
}

// logRemoval tells the operator how to bring this node back. The caller holds mu.
func (e *executor) logRemoval(revoked error) {
	const removed = "this node was removed from the cluster: it does not vote or take calls, and only delivers its remaining records. "
	undrain := "conclave nodes undrain " + e.self.Node
	switch {
	case revoked != nil:
		e.logger.Error("this node's certificate is revoked: it takes no calls, and only delivers its remaining records. "+
			"To add it again, replace its files with new ones from conclave cluster add", "error", revoked)
	case e.expelled:
		e.logger.Error(removed + "Its site was re-created without it. To add it again, stop it, remove " + e.raftDir +
			", start it, and run " + undrain)
	default:
		e.logger.Error(removed + "To add it again, run " + undrain)
	}
}
