package server

import (
	"context"

	"github.com/conclave-voice/conclave/server/callfailover"
	"github.com/conclave-voice/conclave/server/clustering"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// drain refuses new calls or accepts them again. It does not block: evacuate does the rest.
func (n *Node) drain(d clustering.Drain) {
	n.draining.Store(&d)
	n.storage.Shares.LeaveOut(d.Removed)
	n.logger.Info("draining", "on", d.On, "calls_end", d.Until)
	n.admit()
}

func (n *Node) openCallFailover(s settings) (err error) {
	n.moving, err = callfailover.New(callfailover.Config{
		Settings: n.config.Failover, Addresses: s.service, SIP: s.sip[0].Addr(), Service: &n.service, Cluster: n.cluster, Calls: n.calls.Node,
		Host: n.host, Endpoint: func() *signaling.Endpoint { return n.sip }, Draining: func() bool { return n.draining.Load().On },
		Engine: n.calls, Accepts: n.accepts, Store: n.storage.Store, Breaker: n.storage.Breaker, Journal: n.storage.Journal, Clock: n.clock,
		Notifier: n.office.Notifier, Logger: n.logger,
	})
	return err
}

// evacuate moves conferences and calls that should run elsewhere, until ctx is done. At a drain's deadline it ends
// the remaining calls.
func (n *Node) evacuate(ctx context.Context) error {
	return n.moving.Evacuate(ctx, func() {
		n.audio.Shed(n.calls.Members)
		if d := n.draining.Load(); d.On && !d.Until.IsZero() && n.clock.Now().After(d.Until) {
			n.calls.ReleaseAll()
		}
	})
}

// stepAside is the first step of a shutdown: it refuses new calls and moves the node's work away.
func (n *Node) stepAside() {
	n.ready.Store(false)
	n.admit()
	if n.cluster != nil && (n.cluster.StepAside() || n.moving.Evacuates()) {
		n.draining.Store(&clustering.Drain{On: true})
		n.moving.StepAside()
	}
}
