package admin

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/raftgroup"
	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/store/durable"
)

const (
	methodFetchDrains = "orders.drains"
	methodPushDrains  = "orders.tell"
)

type drainStateRequest struct {
	Sync bool `json:"Sync"`
}

// drainState is a site's knowledge of site drains, and of its own removed nodes.
type drainState struct {
	Commands   []registry.AdminCommand `json:"Orders"` // unsigned, of all sites; only those of the sender's site count
	Statements []certs.Statement       `json:"Said"`
	Epoch      uint64                  `json:"Epoch"` // the highest that the site has assigned
	Removed    []string                `json:"Removed"`
}

// relay exchanges drain state with the other sites.
type relay struct {
	local
	bundle      *certs.Bundle
	executor    *executor
	raftMembers func() []raftgroup.Member
	file        string

	mu         sync.Mutex
	statements map[string]certs.Statement // each site's latest signed drain command
}

func (r *relay) load() {
	var err error
	if r.statements, err = durable.ReadJSON[map[string]certs.Statement](r.file); err != nil {
		r.logger.Warn("cannot read the saved drain state of other sites; fetching it again", "error", err)
	}
	if r.statements == nil {
		r.statements = map[string]certs.Statement{}
	}
}

func (r *relay) serve(s *rpc.Server) {
	rpc.Handle(s, methodFetchDrains, func(ctx context.Context, _ certs.Identity, q drainStateRequest) (drainState, error) {
		return r.state(ctx, q.Sync)
	})
	rpc.Receive(s, methodPushDrains, func(ctx context.Context, peer certs.Identity, state drainState) error {
		if err := r.commit(ctx, r.accept(peer.Site, state)); err != nil {
			return err
		}
		return r.executor.applyOnSite(ctx)
	})
}

// poll fetches the drain state of each other site and commits what is new. It also finds out whether this node was expelled.
func (r *relay) poll(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, notifyTimeout)
	defer cancel()
	fanout.Each(slices.Collect(maps.Keys(r.view.OtherSites())), func(site string) {
		state, err := r.fetch(ctx, site, false)
		if err == nil {
			err = r.commit(ctx, r.accept(site, state))
		}
		if err != nil {
			r.logger.Debug("cannot fetch drain state", "site", site, "error", err)
		}
	})
	if r.expelled(ctx) {
		r.executor.applyExpulsion()
	}
}

// push sends the drain state to each other site. A site that misses it polls later.
func (r *relay) push(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, notifyTimeout)
	defer cancel()
	state, err := r.state(ctx, true)
	if err != nil {
		return
	}
	nodesAt := r.view.OtherSites()
	fanout.Each(slices.Collect(maps.Keys(nodesAt)), func(site string) {
		if err := rpc.Send(ctx, r.client, r.anyOf(nodesAt[site]), methodPushDrains, state); err != nil {
			r.logger.Warn("cannot push drain state; the site will poll for it", "site", site, "error", err)
		}
	})
}

// fetch returns another site's state. With sync the read is linearizable, and needs that site's quorum.
func (r *relay) fetch(ctx context.Context, site string, sync bool) (drainState, error) {
	nodes := r.view.OtherSites()[site]
	if len(nodes) == 0 {
		return drainState{}, errNoLiveNode(site)
	}
	return r.fetchFrom(ctx, r.anyOf(nodes), sync)
}

func (r *relay) fetchFrom(ctx context.Context, node certs.Identity, sync bool) (drainState, error) {
	return rpc.Call[drainStateRequest, drainState](ctx, r.client, node, methodFetchDrains, drainStateRequest{sync})
}

func (r *relay) anyOf(nodes []gossip.Member) certs.Identity {
	m := nodes[rand.IntN(len(nodes))]
	return r.view.Identity(m.Site, m.Node)
}

// expelled reports whether the site was re-created without this node and has removed it. This node is then still
// in the old Raft group, whose log never gets that command.
func (r *relay) expelled(ctx context.Context) bool {
	own := r.group.Status().Group
	_, removed := fanout.First(ctx, r.raftMembers(), func(ctx context.Context, m raftgroup.Member) (drainState, bool) {
		if m.Node == r.self.Node || m.Group == "" || m.Group == own {
			return drainState{}, false
		}
		state, err := r.fetchFrom(ctx, r.view.Identity(r.self.Site, m.Node), false)
		return state, err == nil && slices.Contains(state.Removed, r.self.Node)
	})
	return removed
}

// state returns this site's state.
func (r *relay) state(ctx context.Context, sync bool) (state drainState, err error) {
	if sync {
		if err := r.group.Sync(ctx); err != nil {
			return state, err
		}
	}
	err = r.group.View(func(s *registry.State) {
		state.Epoch = s.Epoch()
		for _, o := range s.AdminCommands() {
			if o.Kind == registry.DrainSite {
				state.Commands = append(state.Commands, o)
			}
			if o == registry.RemoveNode(o.Name) {
				state.Removed = append(state.Removed, o.Name)
			}
		}
	})
	if err == nil {
		state.Statements, err = r.signed(state.Commands)
	}
	return state, err
}

// signed returns this site's own drain command, signed now, and the stored statements of the other sites.
func (r *relay) signed(orders []registry.AdminCommand) (list []certs.Statement, err error) {
	for _, o := range orders {
		if !isDrainOf(r.self.Site, o) {
			continue
		}
		text, err := json.Marshal(o)
		if err != nil {
			return nil, err
		}
		s, err := r.bundle.State(text)
		if err != nil {
			return nil, err
		}
		list = append(list, s)
	}
	own := len(list) > 0
	r.mu.Lock()
	defer r.mu.Unlock()
	for site, s := range r.statements {
		if own && site == r.self.Site {
			continue
		}
		if _, err := r.verify(s); err == nil { // its certificate may have expired
			list = append(list, s)
		}
	}
	return list, nil
}

// accept returns the commands that a site may report: its own, and those that other sites have signed. It stores the
// signed ones for relaying.
func (r *relay) accept(site string, state drainState) (list []registry.AdminCommand) {
	for _, o := range state.Commands {
		if isDrainOf(site, o) {
			list = append(list, o)
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	changed := false
	for _, s := range state.Statements {
		o, err := r.verify(s)
		if err != nil {
			r.logger.Warn("relayed drain state rejected", "site", site, "error", err)
			continue
		}
		list = append(list, o)
		if stored, err := r.verify(r.statements[o.Name]); err != nil || stored.Serial < o.Serial {
			r.statements[o.Name], changed = s, true
		}
	}
	if changed {
		if err := durable.WriteJSON(r.file, r.statements); err != nil {
			r.logger.Warn("cannot save the drain state of other sites", "error", err)
		}
	}
	return list
}

// verify returns the command in a statement, if a node of the drained site has signed it.
func (r *relay) verify(s certs.Statement) (o registry.AdminCommand, err error) {
	signer, err := r.bundle.StatedBy(s)
	if err != nil {
		return o, err
	}
	if err := json.Unmarshal(s.Text, &o); err != nil {
		return o, fmt.Errorf("statement signed by %s: %w", signer, err)
	}
	if !isDrainOf(signer.Site, o) {
		return o, fmt.Errorf("statement signed by %s is not about the signer's own site", signer)
	}
	return o, nil
}

func isDrainOf(site string, o registry.AdminCommand) bool {
	return o.Kind == registry.DrainSite && o.Serial != 0 && o.Name == site
}

// commit writes drain commands to this site's registry, unless it has them or newer ones.
func (r *relay) commit(ctx context.Context, orders []registry.AdminCommand) error {
	for _, o := range orders {
		var known uint64
		if err := r.group.View(func(s *registry.State) { known = s.AdminCommand(registry.DrainSite, o.Name).Serial }); err != nil {
			return err
		}
		if o.Serial <= known {
			continue
		}
		o.Own = o.Name == r.self.Site
		if o.Own {
			r.executor.applyRelayed(o)
		}
		if err := r.group.Administer(ctx, o); err != nil {
			return fmt.Errorf("commit the drain state of site %s: %w", o.Name, err)
		}
	}
	return nil
}
