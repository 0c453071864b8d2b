package callfailover

import (
	"context"
	"fmt"
	"net/netip"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/callflow"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/custody"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/callflow/notifier"
	"github.com/conclave-voice/conclave/callflow/standby"
	"github.com/conclave-voice/conclave/cluster/serviceaddress"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/media/addresses"
	"github.com/conclave-voice/conclave/server/clustering"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/breaker"
	"github.com/conclave-voice/conclave/store/journal"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

const (
	sweepInterval = 500 * time.Millisecond
	// drainDelay lets conferences move before calls do, and lets the other nodes of a draining site announce their drains.
	drainDelay = 2 * time.Second
	// conferencesTimeout and addressesTimeout bound how long a stopping node waits for those to move.
	conferencesTimeout, addressesTimeout = 10 * time.Second, 5 * time.Second
	// handoverTime is how long it waits for the first handovers of its calls, even with a shorter Settings.StopTimeout.
	handoverTime = 5 * time.Second
	pollInterval = 50 * time.Millisecond
)

// Config has a System's dependencies.
type Config struct {
	Settings
	Addresses []serviceaddress.Address // from Settings.Check
	SIP       netip.Addr               // the node's own
	Service   *addresses.Service
	Cluster   *clustering.Cluster
	Engine    *callflow.Engine
	Calls     *call.Node // the engine's
	Notifier  *notifier.Service
	Host      *conference.Host
	Store     *sqlstore.Store
	Breaker   *breaker.Breaker
	Journal   *journal.Journal
	// Endpoint returns the node's SIP endpoint, which exists before Run.
	Endpoint func() *signaling.Endpoint
	// Draining reports whether the node drains or stops, and Accepts whether it takes new calls.
	Draining, Accepts func() bool
	Clock             clockwork.Clock
	Logger            hclog.Logger
}

// System moves the conferences, addresses and calls off a node that drains or stops.
type System struct {
	// Elsewhere is for signaling.Config.
	Elsewhere func(context.Context, signaling.StrayRequest) bool

	config    Config
	witnesses *custody.Witnesses
	keeper    *serviceaddress.Keeper
	hook      *serviceaddress.Hook // may be nil
	standby   *standby.Service
	stopping  atomic.Bool

	reportLosses func(context.Context, uint32) bool
}

// New checks that the node can serve its service addresses, and registers its RPC methods.
func New(c Config) (*System, error) {
	s, handovers, logger := &System{config: c}, &c.Calls.Handovers, c.Logger.Named("address")
	keeping := serviceaddress.Config{
		Own: c.Addresses, Accepts: c.Accepts, Moved: handovers.AddressMoved, Ringing: handovers.Ringing, Serve: s.serve,
		InUse: handovers.Uses, AtStandby: s.atStandby, SiteAlive: s.siteAlive,
		Listen: func(a netip.Addr) error { return c.Endpoint().ListenService(a) }, Clock: c.Clock, Logger: logger,
	}
	if len(c.Addresses) > 0 {
		network, err := serviceaddress.OpenInterface(c.Interface, c.SIP)
		if err != nil {
			return nil, fmt.Errorf("--service-address %s: %w", c.Address, err)
		}
		keeping.Network = network
		if c.Hook != "" {
			if s.hook, err = serviceaddress.NewHook(c.Hook, network.Name(), c.Clock, logger); err != nil {
				return nil, fmt.Errorf("--service-hook: %w", err)
			}
		}
	}
	keeping.Hook = s.hook
	s.keeper = c.Cluster.KeepAddresses(keeping)
	s.shareDialogs()
	c.Calls.Replication.Scout = c.Cluster.Scout(func(ctx context.Context, hop signaling.NextHop) error {
		return c.Endpoint().ProbeVia(ctx, signaling.DialRequest{Target: hop.Target, TLSName: hop.TLSName})
	}).Find
	s.witnesses, c.Calls.Replication.Heartbeat = c.Cluster.Witnesses(), s.lastHeartbeat
	s.reportLosses = c.Cluster.ShareLosses(c.Calls.Outcomes.LostInStop)
	return s, s.openStandby()
}

func (s *System) shareDialogs() {
	c := &s.config
	passOn := c.Cluster.ShareDialogs(func(r signaling.StrayRequest) bool {
		c.Engine.Sockets.Note(r)
		return c.Endpoint().Strays.Serve(r)
	})
	s.Elsewhere = func(ctx context.Context, r signaling.StrayRequest) bool {
		r.Node = c.Calls.Place.Node
		c.Engine.Sockets.Note(r)
		return passOn(ctx, r)
	}
}

// lastHeartbeat asks the other nodes, then this node's disk, and then the database. It returns the zero time if none knows.
func (s *System) lastHeartbeat(node store.Place, incarnation int64) time.Time {
	heard := s.witnesses.LastHeard(custody.NodeRun{Node: node.Node, Incarnation: incarnation})
	if node == s.config.Calls.Place {
		if own := s.config.Journal.LastHeartbeat(incarnation); own.After(heard) {
			heard = own
		}
	}
	if !heard.IsZero() || s.config.Breaker.Open() {
		return heard
	}
	ctx, cancel := s.config.Calls.StoreContext(context.Background())
	defer cancel()
	run, _ := s.config.Store.NodeRun(ctx, node.Node, incarnation)
	return run.HeartbeatAt
}

func (s *System) serve(list []serviceaddress.Address) {
	var served []addresses.Served
	for _, a := range list {
		served = append(served, addresses.Served(a))
	}
	s.config.Service.Set(served)
}

// RunAddresses serves the service addresses until ctx is done.
func (s *System) RunAddresses(ctx context.Context) error {
	if s.hook == nil {
		return s.keeper.Run(ctx)
	}
	hooking, stop := context.WithCancel(context.WithoutCancel(ctx)) // it runs for the keeper's last removals
	var g errgroup.Group
	g.Go(func() error { return s.hook.Run(hooking) })
	g.Go(func() error { defer stop(); return s.keeper.Run(ctx) })
	return g.Wait()
}

// Evacuate moves what should run elsewhere, until ctx is done. It calls each after every sweep.
func (s *System) Evacuate(ctx context.Context, each func()) error {
	evacuator, serving := s.newEvacuator(), s.config.Clock.Now()
	for pacing.Sleep(ctx, pacing.Aligned(s.config.Clock), sweepInterval) {
		s.takeRoomsBack(ctx)
		evacuator.Sweep(ctx)
		if !s.config.Draining() || s.stopping.Load() || !s.config.Cluster.HasActiveTarget() && !s.Evacuates() {
			serving = s.config.Clock.Now()
		}
		s.config.Calls.Handovers.Drain(s.config.Clock.Since(serving) >= drainDelay)
		each()
	}
	return nil
}

func (s *System) newEvacuator() *focus.Evacuator {
	c := &s.config
	return &focus.Evacuator{Host: c.Host, Locator: c.Cluster.Locator(), Logger: c.Logger, Draining: c.Draining}
}

// StepAside is for a stopping node whose site has others, or a standby site. It moves the conferences, then the addresses, and then the
// calls. It waits for calls that cannot be moved, until they end or the stop's timeout.
func (s *System) StepAside() {
	c, began := &s.config, s.config.Clock.Now()
	s.stopping.Store(true)
	s.giveRoomsAway()
	ctx, cancel := context.WithTimeout(context.Background(), conferencesTimeout)
	defer cancel()
	evacuator := s.newEvacuator()
	for evacuator.Sweep(ctx); evacuator.Moving() && pacing.Sleep(ctx, s.config.Clock, pollInterval); {
	}
	c.Cluster.HandOver(ctx)

	ctx, cancel = context.WithTimeout(context.Background(), addressesTimeout)
	defer cancel()
	s.keeper.Leave(ctx)

	c.Calls.Handovers.Stop()
	s.awaitCalls(c.Clock.Now().Add(handoverTime), func(r call.Remaining) int { return r.Untried })
	deadline := began.Add(c.StopTimeout)
	if stuck := c.Calls.Handovers.Remaining().Stuck; stuck > 0 {
		c.Logger.Warn("stop waits for calls that no other node can reach", "calls", stuck, "until", deadline.UTC().Format(time.RFC3339))
		s.awaitCalls(deadline, func(r call.Remaining) int { return r.Untried + r.Stuck })
	}
}

func (s *System) awaitCalls(deadline time.Time, count func(call.Remaining) int) {
	for count(s.config.Calls.Handovers.Remaining()) > 0 && s.config.Clock.Now().Before(deadline) {
		s.config.Clock.Sleep(pollInterval)
	}
}
