package clustering

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/callflow/custody"
	"github.com/conclave-voice/conclave/callflow/focus/invitetoken"
	"github.com/conclave-voice/conclave/callflow/peers"
	"github.com/conclave-voice/conclave/callflow/registrar/phonerpc"
	"github.com/conclave-voice/conclave/callflow/standby"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/raftgroup"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/cluster/serviceaddress"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/server/dbfailover"
	"github.com/conclave-voice/conclave/sip/screening/lockouts"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/sites/discovery"
	"github.com/conclave-voice/conclave/sites/probe"
	"github.com/conclave-voice/conclave/sites/topology"
)

// Cluster holds the parts that make a node a member of its cluster. Create one with Open.
type Cluster struct {
	topology.Map
	API

	config      checkedConfig
	bundle      *certs.Bundle
	incarnation uint64
	logger      hclog.Logger
	clock       clockwork.Clock

	listener     net.Listener
	server       *rpc.Server
	client       *rpc.Client
	bulk         *rpc.Client // for recordings
	gossip       *gossip.Gossip
	group        *raftgroup.Group
	prober       *probe.Prober
	locator      *sites.Cluster
	foci         *peers.Client
	inviteTokens *invitetoken.Signer
	custody      *custody.Custody
	liveness     *standby.Liveness
	encryption   Encryption

	// Set by Serve and the methods beside it.
	leases   *serviceaddress.Keeper
	bindings *phonerpc.BindingReplicator // nil: no phones register
	lockouts *lockouts.Replicator        // nil: lockouts are not shared
	mixing   atomic.Pointer[Mixing]      // nil: this node mixes no callers of remote conferences
}

// Locator finds the focus of a room.
func (c *Cluster) Locator() *sites.Cluster { return c.locator }

// Foci is the RPC client for callers whose conference is on another node.
func (c *Cluster) Foci() *peers.Client { return c.foci }

// InviteTokens signs and verifies the tokens in INVITEs between nodes.
func (c *Cluster) InviteTokens() *invitetoken.Signer { return c.inviteTokens }

// Custody replicates call state for failover.
func (c *Cluster) Custody() *custody.Custody { return c.custody }

// Generations spreads the generation of the database's newest primary.
func (c *Cluster) Generations() dbfailover.Generations {
	return dbfailover.Generations{Gossip: c.gossip, View: c.View}
}

// SigningKeys are the secrets that all nodes sign with, the one in use first.
func (c *Cluster) SigningKeys() [][]byte { return c.bundle.HandoverKeys() }

// FocusTimeout is the timeout after which the callers of a silent focus at a site are moved.
func (c *Cluster) FocusTimeout(site string) time.Duration {
	return c.config.Timing.focusTimeout(site == c.View.Self().Site)
}

// Raft is the state of the site's Raft group as this node sees it.
func (c *Cluster) Raft() raftgroup.Status { return c.group.Status() }

// Scrubber returns the function that removes ended calls and old events from a node's Raft log.
func Scrubber(c *Cluster) func(context.Context) error { return c.group.Scrub }

// RPCsServed is the number of requests from other nodes so far.
func (c *Cluster) RPCsServed() uint64 { return c.server.Served() }

// Moves is the liveness check of gossip and Raft. It returns at once unless one of them is deadlocked.
func (c *Cluster) Moves() bool {
	c.gossip.Members()
	return c.group.Moves()
}

// Load returns the number of participants that a node advertises.
type Load func() int

// loadInterval is how often the load is given to gossip.
const loadInterval = 500 * time.Millisecond

// Run runs all parts until ctx is done.
func (c *Cluster) Run(ctx context.Context, load Load) error {
	roll := newRollCall(c) // before the server runs
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { return roll.Run(ctx) })
	g.Go(func() error { return c.server.Run(ctx, c.listener, c.bundle) })
	g.Go(func() error { return c.prober.Run(ctx) })
	g.Go(func() error { return c.locator.Run(ctx) })
	g.Go(func() error { return c.Credentials.Run(ctx) })
	g.Go(func() error { return c.Admin.Run(ctx) })
	g.Go(func() error { return c.advertiseLoad(ctx, load) })
	g.Go(func() error { return c.watchOutdated(ctx) })
	if c.config.Directory != nil {
		p := discovery.Publisher{Directory: c.config.Directory, Self: c.View.Self(), Address: c.config.address,
			Found: func(a netip.AddrPort) { c.gossip.Introduce(otherPort(a, portRPC, portWideGossip)) }, Clock: c.clock, Logger: c.logger}
		g.Go(func() error { return p.Run(ctx) })
	}
	if c.bindings != nil {
		g.Go(func() error { return c.bindings.Run(ctx) })
	}
	if c.lockouts != nil {
		g.Go(func() error { return c.lockouts.Run(ctx) })
	}
	return g.Wait()
}

func (c *Cluster) advertiseLoad(ctx context.Context, load Load) error {
	for range pacing.Ticks(ctx, pacing.Aligned(c.clock), loadInterval) {
		c.gossip.SetLoad(gossip.Load{Participants: uint32(load()), Capacity: uint32(c.config.Capacity)})
	}
	return nil
}

// StepAside announces that this node is stopping, so that it gets no more conferences or calls. If it is its site's last one, the
// other sites open local conferences at once. It reports whether the site has another node to take over.
func (c *Cluster) StepAside() bool {
	c.gossip.SetDraining(true)
	return len(c.View.SitePeers()) > 0
}

// HandOver transfers the Raft leadership, if this node has it. A stopping node does that before it hands over its calls,
// because the node that takes a call asks the leader for its conference.
func (c *Cluster) HandOver(ctx context.Context) {
	if err := c.group.HandOver(ctx); err != nil {
		c.logger.Debug("Raft leadership transfer failed; the other nodes will hold an election", "error", err)
	}
}

// leaveTimeout bounds the graceful exit from Raft and gossip.
const leaveTimeout = 2 * time.Second

// Close leaves the site and the cluster. It is safe after a failed step of Open.
func (c *Cluster) Close() error {
	if c.Admin != nil {
		c.Admin.Resign()
	}
	ctx, cancel := context.WithTimeout(context.Background(), leaveTimeout)
	defer cancel()
	var errs []error
	if c.group != nil {
		_ = c.group.HandOver(ctx) // otherwise there is an election
		errs = append(errs, c.group.Close())
	}
	if c.gossip != nil {
		_ = c.gossip.Leave(ctx) // otherwise the failure detector notices
		errs = append(errs, c.gossip.Close())
	}
	if c.listener != nil {
		if err := c.listener.Close(); !errors.Is(err, net.ErrClosed) {
			errs = append(errs, err)
		}
	}
	if c.client != nil {
		c.client.Close()
		c.bulk.Close()
	}
	return errors.Join(errs...)
}

// Identity reads the node's identity from its certificates, before Open.
func Identity(dir string) (certs.Identity, error) {
	bundle, err := openBundle(dir)
	if err != nil {
		return certs.Identity{}, err
	}
	return bundle.Identity(), nil
}

func openBundle(dir string) (*certs.Bundle, error) {
	bundle, err := certs.Open(dir)
	if err != nil {
		return nil, fmt.Errorf("--cluster-dir: %w", err)
	}
	return bundle, nil
}
