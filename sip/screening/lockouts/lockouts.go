package lockouts

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/sip/screening"
)

const (
	methodPushFailures  = "guesses.tell"
	methodFetchLockouts = "guesses.show"
)

const (
	// pushInterval is the least time between two pushes; failed attempts are batched meanwhile.
	pushInterval = 200 * time.Millisecond
	pushTimeout  = time.Second
	fetchTimeout = 2 * time.Second
)

// Replicator makes all nodes count wrong access codes and passwords together, so that a caller who is locked out at one is
// locked out at all. A node that is unreachable counts on its own.
type Replicator struct {
	Guard  *screening.Guard
	View   *membership.View
	Client *rpc.Client
	Clock  clockwork.Clock
	Logger hclog.Logger
}

// Serve registers the RPC methods.
func (l Replicator) Serve(s *rpc.Server) {
	rpc.Receive(s, methodPushFailures, func(_ context.Context, _ certs.Identity, counts []screening.Count) error {
		l.Guard.ApplyUpdates(counts)
		return nil
	})
	rpc.Handle(s, methodFetchLockouts, func(context.Context, certs.Identity, struct{}) ([]screening.KeyState, error) {
		return l.Guard.KeyStates(), nil
	})
}

// Run pushes failed attempts to all other nodes, until ctx is done.
func (l Replicator) Run(ctx context.Context) error {
	for {
		select {
		case <-l.Guard.HasUpdates():
			l.push(ctx, l.Guard.TakeUpdates())
		case <-ctx.Done():
			return nil
		}
		if !pacing.Sleep(ctx, l.Clock, pushInterval) {
			return nil
		}
	}
}

func (l Replicator) push(ctx context.Context, counts []screening.Count) {
	ctx, cancel := context.WithTimeout(ctx, pushTimeout)
	defer cancel()
	fanout.EachLimited(membership.FanOut, l.View.Peers(), func(node certs.Identity) {
		if err := rpc.Send(ctx, l.Client, node, methodPushFailures, counts); err != nil {
			l.Logger.Debug("cannot send counts of wrong codes and passwords to a node", "error", err)
		}
	})
}

// Fetch loads the present lockouts at startup from the first node that responds, trying this site first.
func (l Replicator) Fetch(ctx context.Context) {
	remote := slices.DeleteFunc(l.View.Peers(), func(node certs.Identity) bool { return node.Site == l.View.Self().Site })
	for _, nodes := range [][]certs.Identity{l.View.SitePeers(), remote} {
		if lockouts, found := fanout.First(ctx, nodes[:min(len(nodes), membership.FanOut)], l.fetchFrom); found {
			l.Guard.Learn(lockouts)
			return
		}
	}
}

func (l Replicator) fetchFrom(ctx context.Context, node certs.Identity) (_ []screening.KeyState, ok bool) {
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	lockouts, err := rpc.Ask[struct{}, []screening.KeyState](ctx, l.Client, node, methodFetchLockouts, struct{}{})
	if err != nil && !errors.Is(err, context.Canceled) {
		l.Logger.Debug("cannot fetch lockouts from a node", "error", err)
	}
	return lockouts, err == nil
}
