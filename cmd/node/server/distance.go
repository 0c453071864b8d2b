package server

import (
	"context"

	"github.com/conclave-voice/conclave/billing/lease"
	"github.com/conclave-voice/conclave/store"
)

// deferring reports whether calls go ahead of the database, by the journal and by leases.
func (n *Node) deferring() bool {
	return n.distance.Distant() && (n.cluster == nil || n.cluster.Leasing().Ready() == nil)
}

// makeLeases makes the keeper of this run's leases.
func (n *Node) makeLeases() {
	c := lease.Config{
		Self: store.LeaseHolder{Place: n.run.Place, Incarnation: n.run.Incarnation}, Store: n.store,
		Wanted: n.deferring, Reachable: func() bool { return !n.breaker.Open() },
		Timeout: n.config.StorePatience, Clock: n.clock, Logger: n.logger.Named("billing"),
	}
	if n.config.ClusterDir != "" {
		c.Ask = func(ctx context.Context, holder store.LeaseHolder, account store.AccountID) (store.LeaseRequest, error) {
			return n.cluster.Leasing().Recall(ctx, holder, account)
		}
	}
	n.leases = lease.NewKeeper(c)
}

// keepConnected has connections to a distant database ready until ctx is done.
func (n *Node) keepConnected(ctx context.Context) error {
	for n.sleep(ctx, watchEvery) == nil {
		if !n.distance.Distant() {
			continue
		}
		if err := n.store.PrepareConnections(ctx); err != nil {
			n.logger.Debug("no spare database connection", "error", err)
		}
	}
	return nil
}

// distanceMetrics are about a distant database.
func (n *Node) distanceMetrics(gauge, counter metric) {
	gauge("store_round_trip_seconds", "Duration of the last probe query that the database answered.",
		func() float64 { return n.distance.RoundTrip().Seconds() })
	gauge("store_distant", "1 while the database is too far away for calls to wait for it.", func() float64 { return flag(n.distance.Distant()) })
	gauge("leases", "Accounts of which this node holds a lease.", func() float64 { return float64(n.leases.Stats().Accounts) })
	counter("lease_reservations_total", "Reservations for stays that came from a lease.", func() float64 { return float64(n.leases.Stats().Promised) })
	counter("lease_recalls_total", "Leases that this node was asked to give back.", func() float64 { return float64(n.leases.Stats().Recalls) })
}
