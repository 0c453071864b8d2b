package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/store"
)

const (
	methodDrainNode = "node.drain"
	methodDrainSite = "site.drain"
)

// SiteDrain is a request to drain a site, or to end its drain.
type SiteDrain struct {
	Draining bool   `json:"draining"`
	To       string `json:"to,omitempty"`            // the standby site; empty: the configured one, or the largest
	Within   int    `json:"withinSeconds,omitempty"` // until the remaining calls are ended; 0: never
}

type drainNodeRequest struct {
	Node     string `json:"Node"`
	Draining bool   `json:"Draining"`
}

type drainSiteRequest struct {
	Site string `json:"Site"`
	SiteDrain
}

// Drainer takes nodes and sites out of service and back in.
type Drainer struct {
	local
	executor   *executor
	relay      *relay
	canStandBy func(site string) bool
	standby    string
	clock      clockwork.Clock
}

func (d *Drainer) serve(s *rpc.Server, authorize Authorizer) {
	rpc.Receive(s, methodDrainNode, func(ctx context.Context, _ certs.Identity, r drainNodeRequest) error {
		if err := authorize(ctx); err != nil {
			return err
		}
		if site, known := d.siteOf(r.Node); !known || site != d.self.Site {
			return fmt.Errorf("node %q of site %s: %w", r.Node, d.self.Site, store.ErrNotFound)
		}
		return d.Drain(ctx, r.Node, r.Draining)
	})
	rpc.Receive(s, methodDrainSite, func(ctx context.Context, _ certs.Identity, r drainSiteRequest) error {
		if err := authorize(ctx); err != nil {
			return err
		}
		if r.Site != d.self.Site {
			return fmt.Errorf("site %q: %w", r.Site, store.ErrNotFound)
		}
		return d.DrainSite(ctx, r.Site, r.SiteDrain)
	})
}

// Drain drains a node or ends its drain. A node that is down applies the command when it restarts.
func (d *Drainer) Drain(ctx context.Context, node string, draining bool) error {
	site, known := d.siteOf(node)
	switch {
	case !known:
		return fmt.Errorf("node %q: %w", node, store.ErrNotFound)
	case site != d.self.Site:
		return d.forward(ctx, site, methodDrainNode, drainNodeRequest{node, draining})
	case draining && isRemoved(d.group, node):
		return nil // a drain command would replace the removal
	}
	return d.executor.submit(ctx, registry.AdminCommand{Kind: registry.DrainNode, Name: node, On: draining})
}

// siteOf finds a node in gossip or in the registry. This site wins if several have a node of that name.
func (d *Drainer) siteOf(node string) (site string, known bool) {
	for _, m := range d.view.Members() {
		if m.Node == node && (!known || m.Site == d.self.Site) {
			site, known = m.Site, true
		}
	}
	if !known {
		_ = d.group.View(func(s *registry.State) { _, known = s.Node(node) })
		site = d.self.Site
	}
	return site, known
}

// DrainSite drains all nodes of a site or ends that drain. The site must be reachable, because only it knows the epochs
// of its rooms.
func (d *Drainer) DrainSite(ctx context.Context, site string, want SiteDrain) (err error) {
	if site != d.self.Site {
		return d.drainOtherSite(ctx, site, want)
	}
	o := registry.AdminCommand{Kind: registry.DrainSite, Name: site, Own: true, On: want.Draining}
	if want.Draining {
		if want.Within > 0 {
			o.Until = uint64(d.clock.Now().Add(time.Duration(want.Within) * time.Second).Unix())
		}
		o.Standby, err = d.chooseStandby(ctx, want.To)
	} else {
		o.Floor, err = d.standbyEpoch(ctx)
	}
	if err != nil {
		return err
	}
	return d.commit(ctx, o)
}

// commit commits a change of this site's drain, and notifies the other sites.
func (d *Drainer) commit(ctx context.Context, o registry.AdminCommand) error {
	if err := d.executor.submit(ctx, o); err != nil {
		return err
	}
	d.logger.Info("site drain changed", "on", o.On, "standby", o.Standby, "for_stop", o.ForStop())
	d.relay.push(ctx)
	return nil
}

func (d *Drainer) drainOtherSite(ctx context.Context, site string, want SiteDrain) error {
	if !slices.ContainsFunc(d.view.Members(), func(m gossip.Member) bool { return m.Site == site && !m.Left }) {
		return fmt.Errorf("site %q: %w", site, store.ErrNotFound)
	}
	if err := d.forward(ctx, site, methodDrainSite, drainSiteRequest{site, want}); err != nil {
		return fmt.Errorf("draining site %s: %w", site, err)
	}
	d.relay.poll(ctx)
	return nil
}

// standbyEpoch returns the highest epoch that the standby site has assigned, or 0. This site continues above it.
func (d *Drainer) standbyEpoch(ctx context.Context) (uint64, error) {
	var standby string
	err := d.group.View(func(s *registry.State) { standby = s.AdminCommand(registry.DrainSite, d.self.Site).Standby })
	if err != nil || standby == "" {
		return 0, err
	}
	state, err := d.relay.fetch(ctx, standby, true)
	if err != nil { // the epochs are then learned from the database, or when the conferences move back
		d.logger.Warn("cannot get the highest epoch from the standby site", "site", standby, "error", err)
	}
	return state.Epoch, nil
}

// chooseStandby returns the first candidate that has a quorum. Finding none is an error only if one was requested.
func (d *Drainer) chooseStandby(ctx context.Context, requested string) (string, error) {
	checkQuorum := func(ctx context.Context, site string) error {
		_, err := d.relay.fetch(ctx, site, true)
		return err
	}
	var errs []error
	for site, err := range fanout.InOrder(ctx, d.standbyCandidates(requested), checkQuorum) {
		if err == nil {
			return site, nil
		}
		errs = append(errs, fmt.Errorf("site %s: %w", site, err))
	}
	if requested != "" {
		return "", errors.Join(fmt.Errorf("%w: site %q cannot take the rooms: name another site that is not draining "+
			"and has a live node that hosts conferences", store.ErrInvalid, requested), errors.Join(errs...))
	}
	reason := cmp.Or(errors.Join(errs...), errors.New("no other site can host conferences"))
	d.logger.Warn("no standby site available; conferences stay here until they end", "error", reason)
	return "", nil
}

// standbyCandidates lists the eligible sites, the configured one and then the largest, or only the requested one if it is eligible.
func (d *Drainer) standbyCandidates(requested string) (list []string) {
	hosts := map[string]int{}
	for site, nodes := range d.view.OtherSites() {
		for _, n := range nodes {
			if !n.Draining && n.Role != gossip.RoleEdge {
				hosts[site]++
			}
		}
		if hosts[site] > 0 && d.canStandBy(site) && (requested == "" || requested == site) {
			list = append(list, site)
		}
	}
	hosts[d.standby] = math.MaxInt
	slices.SortFunc(list, func(a, b string) int { return cmp.Or(cmp.Compare(hosts[b], hosts[a]), cmp.Compare(a, b)) })
	return list
}
