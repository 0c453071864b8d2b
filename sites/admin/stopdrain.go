package admin

import (
	"context"
	"slices"

	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/registry"
)

// DrainForStop gives the site's rooms to its standby site until a node returns, so that each keeps one main conference. It is for a
// stopping node, and does nothing if another one is in service, or the site drains already.
func (d *Drainer) DrainForStop(ctx context.Context) error {
	inService := func(m gossip.Member) bool { return m.Node != d.self.Node && !m.Draining }
	site, _, err := d.ownDrains()
	if err != nil || site.On || slices.ContainsFunc(d.view.LiveAt(d.self.Site), inService) {
		return err
	}
	standby, err := d.chooseStandby(ctx, d.standby)
	if err != nil {
		return err
	}
	return d.commit(ctx, registry.AdminCommand{Kind: registry.DrainSite, Name: d.self.Site, Own: true, On: true, Mode: registry.ModeDown,
		Standby: standby})
}

// EndDrainForStop undoes DrainForStop, unless an operator has drained this node. Without such a drain it only reads memory.
func (d *Drainer) EndDrainForStop(ctx context.Context) error {
	due := func() bool {
		site, node, err := d.ownDrains()
		return err == nil && site.ForStop() && !node.On
	}
	if !due() {
		return nil
	}
	if err := d.group.Sync(ctx); err != nil || !due() { // an operator's drain may follow in the log
		return err
	}
	return d.DrainSite(ctx, d.self.Site, SiteDrain{})
}

func (d *Drainer) ownDrains() (site, node registry.AdminCommand, err error) {
	err = d.group.View(func(s *registry.State) {
		site, node = s.AdminCommand(registry.DrainSite, d.self.Site), s.AdminCommand(registry.DrainNode, d.self.Node)
	})
	return site, node, err
}
