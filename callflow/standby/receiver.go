package standby

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/standby/siteloss"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/replication/officestate"
)

const (
	// maxAge is how long a replica is kept of a site that lives, and sends nothing.
	maxAge = time.Hour
	// adoptBytes of checkpoints keep a request within the size limit of an RPC.
	adoptBytes = 256 << 10
	// callsFirst is how long subscriptions wait for the calls, so that a lamp does not go dark for a call that is about to continue.
	callsFirst = 1500 * time.Millisecond
)

// receiver has the replicas that other sites send to this node, and takes a site over when it is lost.
type receiver struct {
	*Config

	mu       sync.Mutex
	replicas map[string]*replica // by site
	fresh    []*replica          // not watched yet
}

// receive returns false if the sender must begin a new stream.
func (r *receiver) receive(_ context.Context, peer certs.Identity, request copyRequest) (bool, error) {
	r.Liveness.hear(peer.Site)
	r.mu.Lock()
	held := r.replicas[peer.Site]
	if held == nil && request.Number == 1 {
		held = &replica{site: peer.Site, received: r.Clock.Now()}
		held.subscriptions, _ = officestate.Open(officestate.Config{Clock: r.Clock, Logger: r.Logger}) // only a file can fail
		r.replicas[peer.Site], r.fresh = held, append(r.fresh, held)
	}
	r.mu.Unlock()
	if held == nil {
		return false, nil
	}
	bindings, err := held.apply(request, r.Clock.Now())
	r.Bindings.Retract(bindings)
	return err == nil || errors.Is(err, errRepeated), nil
}

func (r *receiver) replicaOf(site string) *replica {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.replicas[site]
}

// Copy describes a replica. Its JSON is the format between nodes.
type Copy struct {
	Lag   time.Duration `json:"Lag"` // since it last had all changes
	Calls int           `json:"Calls"`
	// Refusing are the trunks of recent calls that do not accept the standby site.
	Refusing []string `json:"Refusing,omitempty"`
}

// report returns nil if this node has never had a complete replica of the site.
func (r *receiver) report(site string) *Copy {
	held := r.replicaOf(site)
	if held == nil {
		return nil
	}
	if state := held.state(); !state.complete.IsZero() {
		return &Copy{Lag: r.Clock.Since(state.complete), Calls: state.calls, Refusing: held.trunks.refusing()}
	}
	return nil
}

func (r *receiver) run(ctx context.Context) {
	var watchers sync.WaitGroup
	defer watchers.Wait()
	for pacing.Sleep(ctx, pacing.Aligned(r.Clock), siteloss.SuspicionTime) {
		r.mu.Lock()
		for _, held := range r.fresh {
			inUse, cancel := context.WithCancel(ctx)
			watchers.Go(func() {
				fenced := r.watch(ctx, held)
				cancel()
				if fenced {
					r.watchFences(ctx, held)
				}
			})
			watchers.Go(func() { held.trunks.run(inUse, r.Config, held.has) })
			watchers.Go(func() { _ = held.subscriptions.Run(inUse) }) // it only expires records
		}
		r.fresh = nil
		r.mu.Unlock()
	}
}

// watch drops the replica when it has been used, or is of no use any more. It reports whether fences may have held against a takeover.
func (r *receiver) watch(ctx context.Context, held *replica) (fenced bool) {
	defer func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.replicas, held.site)
	}()
	var d siteloss.Detector
	for wait := siteloss.SendInterval; pacing.Sleep(ctx, r.Clock, wait); {
		state := held.state()
		silence, t := r.Clock.Since(state.received), siteloss.Timing(state.Timeout)
		wait = siteloss.SuspicionTime - silence
		if wait > 0 {
			continue
		}
		e := r.inquire(ctx, held.site, state)
		if e.Superseded || silence > maxAge {
			return false
		}
		if d.Lost(e, t) && ctx.Err() == nil {
			loss := d.Loss(state.complete, t)
			r.takeOver(ctx, held, migrationAfter(held.site, loss))
			return !loss.PassesFence
		}
		wait = siteloss.PollInterval - e.Ended.Sub(e.Began)
		if due := r.Clock.Until(d.Due(t)); due > 0 && due < min(t.Inquiry(), siteloss.SuspicionTime*3/4) {
			wait = due // an inquiry before that would only delay the decisive one
		}
	}
	return false
}

func migrationAfter(site string, loss siteloss.Loss) call.Migration {
	return call.Migration{From: site, LastAlive: loss.LastAlive, Stale: loss.Stale, PassesFence: loss.PassesFence}
}

// takeOver divides a lost site's calls and addresses among the nodes of this one.
func (r *receiver) takeOver(ctx context.Context, held *replica, m call.Migration) {
	state, calls := held.state(), held.checkpoints()
	r.Logger.Warn("taking over a lost site", "lost", held.site, "calls", len(calls), "silence", r.Clock.Since(m.LastAlive), "stale", m.Stale)
	takers := r.FailoverTargets()
	if len(takers) == 0 {
		r.Logger.Error("no node of this site takes calls: give one the role all or edge", "lost", held.site)
		return
	}
	shares := divide(calls, state.Addresses, takers, m, r.Logger)
	wait := fanout.Start(r.View.LiveAt(r.self().Site), func(node gossip.Member) { // each must learn of the loss
		for request := range shares[node.Node].requests(held.site) {
			r.deliver(ctx, request, append([]string{node.Node}, takers...))
		}
	})
	r.Bindings.Adopt(&held.bindings, r.self().Site, r.Clock.Now())
	wait()
	r.Node.Tasks.Go("site failover", func() { r.inheritSubscriptions(held, takers, m) })
	ctx, cancel := context.WithTimeout(ctx, siteloss.SuspicionTime)
	defer cancel()
	fanout.Each(r.Reachable(), func(node certs.Identity) {
		if node.Site != r.self().Site && node.Site != held.site { // one that misses this keeps a local conference of its own
			_, _ = rpc.Ask[adoptRequest, struct{}](ctx, r.Client, node, methodAdopt, adoptRequest{Site: held.site})
		}
	})
}

func (r *receiver) inheritSubscriptions(held *replica, takers []string, m call.Migration) {
	select {
	case <-r.Clock.After(callsFirst):
		r.Notifier.Inherit(held.site, held.subscriptions, takers, m.PassesFence)
	case <-r.Node.Tasks.Closing():
	}
}

// deliver gives a request to the first node that takes it. The Raft group keeps a call from being adopted twice.
func (r *receiver) deliver(ctx context.Context, request adoptRequest, nodes []string) {
	for _, node := range nodes {
		within, cancel := context.WithTimeout(ctx, siteloss.SuspicionTime)
		err := rpc.Send(within, r.Client, r.View.Identity(r.self().Site, node), methodAdopt, request)
		cancel()
		if err == nil {
			return
		}
		r.Logger.Warn("node has not taken its share of a lost site's calls", "node", node, "lost", request.Site, "error", err)
	}
}
