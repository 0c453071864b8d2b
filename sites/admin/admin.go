package admin

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/cluster/raftgroup"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/sites/probe"
)

const (
	// pollInterval is how often the other sites are polled for drain state.
	pollInterval = 5 * time.Second
	// notifyTimeout bounds RPCs whose loss is made good later, by polling or from the Raft log.
	notifyTimeout = time.Second
)

// Gossip publishes the effects of commands; a gossip.Gossip.
type Gossip interface {
	SetDraining(draining bool)
	Forget(site, node string)
}

// Config has the dependencies of an Admin.
type Config struct {
	Dir     string // for orders.json and drains.json
	RaftDir string // named in advice to the operator
	Bundle  *certs.Bundle
	View    *membership.View
	Gossip  Gossip
	Client  *rpc.Client
	Group   *raftgroup.Group
	Prober  *probe.Prober
	// RaftMembers lists the live Raft servers of this site.
	RaftMembers func() []raftgroup.Member
	// CanStandBy reports whether another site is reachable and is not draining itself.
	CanStandBy func(site string) bool
	// Standby is the first choice among those, or "".
	Standby string
	// DrainChanged is called when this node's drain state changes. It must not block.
	DrainChanged func(Drain)
	Clock        clockwork.Clock
	Logger       hclog.Logger
}

// Authorizer checks that the user whose command another node has forwarded may administer the cluster.
type Authorizer func(context.Context) error

// Admin accepts commands for any node or site, and applies those for this node. It is safe for concurrent use.
type Admin struct {
	*Drainer
	*Remover
	*Overrider
	executor *executor
	relay    *relay
	group    *raftgroup.Group
	clock    clockwork.Clock
}

// New reads the files of the previous run. Call Serve, then Run.
func New(c Config) *Admin {
	l := local{self: c.View.Self(), view: c.View, client: c.Client, group: c.Group, logger: c.Logger}
	e := &executor{local: l, bundle: c.Bundle, gossip: c.Gossip, prober: c.Prober, drainChanged: c.DrainChanged,
		file: filepath.Join(c.Dir, "orders.json"), raftDir: c.RaftDir}
	e.load()
	r := &relay{local: l, bundle: c.Bundle, executor: e, raftMembers: c.RaftMembers, file: filepath.Join(c.Dir, "drains.json")}
	r.load()
	return &Admin{
		Drainer:   &Drainer{local: l, executor: e, relay: r, canStandBy: c.CanStandBy, standby: c.Standby, clock: c.Clock},
		Remover:   &Remover{local: l, executor: e, gossip: c.Gossip, raftMembers: c.RaftMembers, abandoned: map[string]bool{}},
		Overrider: &Overrider{local: l, bundle: c.Bundle, prober: c.Prober},
		executor:  e, relay: r, group: c.Group, clock: c.Clock,
	}
}

// Serve registers the RPC methods.
func (a *Admin) Serve(s *rpc.Server, authorize Authorizer) {
	a.executor.serve(s)
	a.relay.serve(s)
	a.Drainer.serve(s, authorize)
	a.Remover.serve(s, authorize)
	a.Overrider.serve(s)
}

// Apply brings this node in line with the commands that it knows, and with the revocation of its certificate.
func (a *Admin) Apply() { a.executor.apply() }

// Poll asks the other sites which sites are draining.
func (a *Admin) Poll(ctx context.Context) { a.relay.poll(ctx) }

// Run applies commands as they are committed and polls the other sites, until ctx is done.
func (a *Admin) Run(ctx context.Context) error {
	tick := pacing.Aligned(a.clock).NewTicker(pollInterval)
	defer tick.Stop()
	var returned map[string]bool
	for {
		changed := a.group.Changed()
		a.Apply()
		select {
		case <-changed:
		case <-tick.Chan():
			a.Poll(ctx)
			returned = a.warnOfReturned(returned)
		case <-ctx.Done():
			return nil
		}
	}
}

// local is this node's access to its own site and to the others.
type local struct {
	self   certs.Identity
	view   *membership.View
	client *rpc.Client
	group  *raftgroup.Group
	logger hclog.Logger
}

// forward sends a user's command to the nodes of another site in turn, and returns the first response.
func (l local) forward(ctx context.Context, to, method string, request any) error {
	err := errNoLiveNode(to)
	for _, m := range l.view.OtherSites()[to] {
		_, err = rpc.CallAsUser[any, struct{}](ctx, l.client, l.view.Identity(to, m.Node), method, request)
		if !errors.Is(err, rpc.ErrUnreachable) {
			return err
		}
	}
	return err
}

func errNoLiveNode(site string) error {
	return fmt.Errorf("site %s has no live node: %w", site, rpc.ErrUnreachable)
}
