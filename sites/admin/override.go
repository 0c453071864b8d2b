package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/sites/probe"
	"github.com/conclave-voice/conclave/sites/reach"
	"github.com/conclave-voice/conclave/store"
)

const methodForce = "site.force"

type forceRequest struct {
	Site string `json:"Site"`
	Mode string `json:"Mode"`
}

var (
	proberModes = map[registry.Mode]reach.Mode{
		registry.ModeAuto: reach.Auto, registry.ModeUp: reach.ForceUp, registry.ModeDown: reach.ForceDown,
	}
	registryModes = map[reach.Mode]registry.Mode{
		reach.Auto: registry.ModeAuto, reach.ForceUp: registry.ModeUp, reach.ForceDown: registry.ModeDown,
	}
)

// Overrider overrides the probes' verdict on another site.
type Overrider struct {
	local
	bundle *certs.Bundle
	prober *probe.Prober
}

func (o *Overrider) serve(s *rpc.Server) {
	rpc.Receive(s, methodForce, func(_ context.Context, peer certs.Identity, r forceRequest) error {
		if err := o.bundle.SameSite()(peer); err != nil {
			return err
		}
		mode, err := parseMode(r.Mode)
		if err != nil {
			return err
		}
		return o.prober.Force(r.Site, mode)
	})
}

// Force sets another site to auto, up or down on all nodes of this one. Operators may need this most when there is
// no quorum. The live nodes then apply it until they restart, and the error says so.
func (o *Overrider) Force(ctx context.Context, site, mode string) error {
	known := slices.ContainsFunc(o.prober.All(), func(s reach.Status) bool { return s.Site == site })
	_ = o.group.View(func(s *registry.State) {
		known = known || s.AdminCommand(registry.Verdict, site).Mode != registry.ModeAuto
	})
	if !known {
		return fmt.Errorf("another site %q: %w", site, store.ErrNotFound)
	}
	m, err := parseMode(mode)
	if err != nil {
		return err
	}
	if err = o.group.Administer(ctx, registry.AdminCommand{Kind: registry.Verdict, Name: site, Mode: registryModes[m]}); err != nil {
		err = fmt.Errorf("in force on the live nodes until they restart, but not committed to the site's Raft log: %w", err)
	}
	return errors.Join(err, o.prober.Force(site, m), o.forceOnPeers(ctx, forceRequest{site, mode}))
}

func (o *Overrider) forceOnPeers(ctx context.Context, r forceRequest) error {
	ctx, cancel := context.WithTimeout(ctx, notifyTimeout)
	defer cancel()
	errs := fanout.All(o.view.SitePeers(), func(node certs.Identity) error {
		err := rpc.Send(ctx, o.client, node, methodForce, r)
		if errors.Is(err, rpc.ErrUnreachable) {
			o.logger.Warn("node did not respond; it will apply the site override later", "node", node.Node, "error", err)
			return nil
		}
		return err
	})
	return cmp.Or(errs...)
}

func parseMode(text string) (reach.Mode, error) {
	mode, err := reach.ParseMode(text)
	if err != nil {
		return mode, fmt.Errorf("%w: %w", store.ErrInvalid, err)
	}
	return mode, nil
}
