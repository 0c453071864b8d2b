package clustering

import (
	"context"
	"net/netip"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/custody"
	"github.com/conclave-voice/conclave/callflow/standby"
	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/cluster/serviceaddress"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Replication connects the calls of this node to its site.
func (c *Cluster) Replication() call.Replication {
	return call.Replication{
		Custody: c.custody, Holder: c.holder, Leaderless: func() bool { return c.group.Leaderless() },
		TakeoverWithin: func(age time.Duration) time.Duration {
			return c.config.Timing.takeoverWithin(c.group.LeaderlessFor(), age)
		},
		Began: func(node store.Place, run int64) (time.Time, bool) {
			return c.gossip.Began(node.Site, node.Node, uint64(run))
		},
		Run: func(node store.Place, run int64) call.NodeRun {
			m, _ := c.View.Find(node.Site, node.Node)
			return call.NodeRun{Heard: c.gossip.LastHeard(node.Site, node.Node, uint64(run)),
				Alive: m.Alive && m.Incarnation == uint64(run), Restarted: m.Alive && m.Incarnation > uint64(run),
				FailedAgain: !m.Alive && !m.Left && m.Incarnation > uint64(run)}
		},
	}
}

// GoingOn returns a test for calls that a node of the site has, or is about to take over (billing.GoingOn).
func (c *Cluster) GoingOn(ctx context.Context) (func(store.CallID) bool, error) {
	return c.failover().ActiveCalls(ctx)
}

// ShareDialogs lets other nodes pass SIP requests on to this one, and returns the function by which this one does.
func (c *Cluster) ShareDialogs(serve func(signaling.StrayRequest) bool) func(context.Context, signaling.StrayRequest) bool {
	custody.ServeStrays(c.server, c.bundle, serve)
	return c.failover().PassOn
}

// Scout lets other nodes have this one probe a SIP server, and returns the search for a node that reaches one.
func (c *Cluster) Scout(probe func(context.Context, signaling.NextHop) error) *custody.Scout {
	s := &custody.Scout{Probe: probe, Ask: c.failover().Reaches, Clock: c.clock, Others: func() []string {
		return slices.DeleteFunc(c.FailoverTargets(), func(node string) bool { return node == c.View.Self().Node })
	}}
	s.Serve(c.server, c.bundle)
	return s
}

// Witnesses lets other nodes ask when this one has last heard a failed node, and returns the means to ask them.
func (c *Cluster) Witnesses() *custody.Witnesses {
	w := &custody.Witnesses{Others: c.View.SitePeers, Ask: c.failover().Silence, Clock: c.clock, Heard: func(run custody.NodeRun) time.Time {
		return c.gossip.LastHeard(c.View.Self().Site, run.Node, uint64(run.Incarnation))
	}}
	w.Serve(c.server, c.bundle)
	return w
}

// ShareLosses passes to count the calls that other nodes end as they stop, and returns the reporter for this node's.
func (c *Cluster) ShareLosses(count func(node string, calls uint32)) (report func(context.Context, uint32) bool) {
	custody.ServeLosses(c.server, c.bundle, count)
	return c.failover().ReportLosses
}

// KeepAddresses completes config with the site, and returns the keeper of its service addresses.
func (c *Cluster) KeepAddresses(config serviceaddress.Config) *serviceaddress.Keeper {
	site := serviceaddress.Peers{View: c.View, Client: c.client, Server: c.server}
	config.Self, config.Group = registry.Instance{Node: c.View.Self().Node, Incarnation: c.incarnation}, c.group
	config.Live, config.Ask, config.AskOwn = site.Live, site.Ask, site.AskOwn
	c.leases = serviceaddress.NewKeeper(config)
	site.Serve(c.leases)
	return c.leases
}

func (c *Cluster) holder(a netip.Addr) string {
	if c.leases == nil {
		return ""
	}
	return c.leases.Holder(a)
}

func (c *Cluster) failover() custody.Peers {
	return custody.Peers{View: c.View, Client: c.client, Group: c.group}
}

// Standby connects a site to its standby site.
func (c *Cluster) Standby() standby.Cluster {
	return standby.Cluster{Map: c.Map, Client: c.client, Server: c.server, Group: c.group, Sealer: c.encryption.Sealer, Custody: c.custody,
		Liveness: c.liveness, SiteTimeout: c.config.Timing.Site}
}
