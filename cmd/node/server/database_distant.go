package server

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/billing/lease"
	"github.com/conclave-voice/conclave/fault"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/breaker"
)

// opensAhead reports whether a conference is opened through the journal. A site that has lost all its disks gives
// epochs again that the database has seen, and only the database can refuse those.
func (n *Node) opensAhead(c store.Conference) bool {
	floor := n.epochFloor.Load()
	return n.distance.Distant() && (c.Kind == store.KindLocal || floor != nil && c.Epoch > *floor)
}

// guardedEpochs reads epochs through the breaker: a caller who arrives as a conference ends must not wait for a
// database that is down.
type guardedEpochs struct {
	store   sites.Epochs
	breaker *breaker.Breaker
}

func (g guardedEpochs) RoomEpoch(ctx context.Context, room store.RoomID) (epoch uint64, err error) {
	err = g.breaker.Do(ctx, func(ctx context.Context) (err error) { epoch, err = g.store.RoomEpoch(ctx, room); return err })
	return epoch, err
}

// makeLeases makes the keeper of this run's leases.
func (n *Node) makeLeases() {
	c := lease.Config{
		Self: store.LeaseHolder{Place: n.run.Place, Incarnation: n.run.Incarnation}, Store: n.store,
		Wanted: n.distance.Distant, Reachable: func() bool { return !n.breaker.Open() },
		Timeout: n.config.StorePatience, Clock: n.clock, Logger: n.logger.Named("billing"),
	}
	if n.config.ClusterDir != "" {
		c.Ask = func(ctx context.Context, holder store.LeaseHolder, account store.AccountID) (store.LeaseRequest, error) {
			return n.cluster.Leasing().Recall(ctx, holder, account)
		}
	}
	n.leases = lease.NewKeeper(c)
}

// tendDistant prepares what calls need of a distant database, until ctx is done.
func (n *Node) tendDistant(ctx context.Context) error {
	for raised := false; ; {
		if n.distance.Distant() {
			if !raised {
				err := n.raiseEpochs(ctx)
				if raised = err == nil; !raised {
					n.logger.Debug("cannot raise the epochs; conferences are still opened directly in the database", "error", err)
				}
			}
			if err := n.store.PrepareConnections(ctx); err != nil {
				n.logger.Debug("no spare database connection", "error", err)
			}
		}
		if n.sleep(ctx, watchEvery) != nil {
			return nil
		}
	}
}

// floorTime bounds an attempt to raise the epochs.
const floorTime = 30 * time.Second

// raiseEpochs has the site's epochs go on above all that the database knows, so that opensAhead holds for them.
func (n *Node) raiseEpochs(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, floorTime)
	defer cancel()
	if n.epochFloor.Load() == nil {
		floor, err := n.store.HighestEpoch(ctx)
		if err != nil {
			return err
		}
		n.epochFloor.Store(&floor)
	}
	if n.cluster == nil || fault.Planted(fault.EpochUnchecked) { // a single node's epochs follow its clock
		return nil
	}
	return n.cluster.Locator().RaiseEpochs(ctx, *n.epochFloor.Load())
}

// distanceMetrics are about a distant database.
func (n *Node) distanceMetrics(gauge, counter metric) {
	gauge("store_round_trip_seconds", "Duration of the last probe query that the database answered.",
		func() float64 { return n.distance.RoundTrip().Seconds() })
	gauge("store_distant", "1 while the database is too far away for calls to wait for it.",
		func() float64 { return flag(n.distance.Distant()) })
	gauge("leases", "Accounts of which this node holds a lease.", func() float64 { return float64(n.leases.Stats().Accounts) })
	counter("lease_reservations_total", "Reservations for stays that came from a lease.",
		func() float64 { return float64(n.leases.Stats().Promised) })
	counter("lease_recalls_total", "Leases that were recalled from this node.",
		func() float64 { return float64(n.leases.Stats().Recalls) })
}
