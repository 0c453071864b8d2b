package server

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/billing/lease"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/breaker"
)

// decidesLocally reports whether calls are admitted from the replica, leases and the journal. Otherwise each asks the database, because
// another node may change it unannounced. Calls cannot wait for a distant one, and do without that guarantee.
func (n *Node) decidesLocally() bool { return n.coherence.Informed() || n.distance.Distant() }

// flush delivers what calls and conferences have recorded so far.
func (n *Node) flush(ctx context.Context) {
	if !n.breaker.Open() {
		n.calls.Node.Flush(ctx)
		n.host.Flush(ctx)
		n.journal.Flush(ctx)
	}
}

// opensAhead reports whether a conference is opened through the journal. A site that has lost all its disks gives
// epochs again that the database has seen, and only the database can refuse those.
func (n *Node) opensAhead(c store.Conference) bool {
	floor := n.epochFloor.Load()
	return n.decidesLocally() && (c.Kind == store.KindLocal || floor != nil && c.Epoch > *floor)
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
		Wanted: n.decidesLocally, Reachable: func() bool { return !n.breaker.Open() }, Flush: n.journal.Flush,
		Timeout: n.config.StorePatience, Clock: n.clock, Logger: n.logger.Named("billing"),
	}
	if n.config.ClusterDir != "" {
		c.Ask = func(ctx context.Context, holder store.LeaseHolder, account store.AccountID) (store.LeaseRequest, error) {
			return n.cluster.Leasing().Recall(ctx, holder, account)
		}
	}
	n.leases = lease.NewKeeper(c)
}

// tendAdmission prepares what calls need in order not to wait for the database, until ctx is done.
func (n *Node) tendAdmission(ctx context.Context) error {
	for raised := false; ; {
		within, cancel := context.WithTimeout(ctx, contactTime)
		if err := n.coherence.Survey(within); err != nil {
			n.logger.Debug("cannot list the nodes that use the database", "error", err)
		}
		cancel()
		if !raised && n.decidesLocally() {
			err := n.raiseEpochs(ctx)
			if raised = err == nil; !raised {
				n.logger.Debug("cannot raise the epochs; conferences are still opened directly in the database", "error", err)
			}
		}
		if n.distance.Distant() {
			if err := n.store.PrepareConnections(ctx); err != nil {
				n.logger.Debug("no spare database connection", "error", err)
			}
		}
		if !pacing.Sleep(ctx, n.clock, watchEvery) {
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

func (n *Node) admissionMetrics(gauge, counter metric) {
	gauge("setup_waiting", "New calls that wait because the node is busy.", func() float64 { return float64(n.intake.Stats().Waiting) })
	counter("setup_delayed_total", "New calls that had to wait.", func() float64 { return float64(n.intake.Stats().Delayed) })
	counter("setup_refused_total", "New calls refused with 503 for overload.", func() float64 { return float64(n.intake.Stats().Refused) })
	gauge("admission_local", "1 while calls are admitted without the database as a rule.", func() float64 { return flag(n.decidesLocally()) })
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
