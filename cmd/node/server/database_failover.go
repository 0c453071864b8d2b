package server

import (
	"context"
	"errors"
	"path/filepath"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/durable"
	"github.com/conclave-voice/conclave/store/failover"
	"github.com/conclave-voice/conclave/store/journal"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// generationFile in the data directory has the newest primary of the database that the node has known.
const generationFile = "database.json"

// KnownGeneration is the newest primary of the database that the node has known; zero if there is none.
func (c Config) KnownGeneration() (store.Generation, error) {
	return durable.ReadJSON[store.Generation](filepath.Join(c.DataDir, generationFile))
}

func (n *Node) newFailover(saved store.Generation) *failover.Coordinator {
	return failover.New(failover.Config{File: filepath.Join(n.config.DataDir, generationFile), Saved: saved,
		Store: n.store, Breaker: n.breaker, Replica: n.replica, Clock: n.clock, Logger: n.logger,
		Journal: func() *journal.Journal { return n.journal }})
}

func (n *Node) runFailover(ctx context.Context) error {
	var cluster failover.Cluster
	if n.cluster != nil {
		cluster = n.cluster.Generations()
	}
	holder := store.LeaseHolder{Place: n.run.Place, Incarnation: n.run.Incarnation}
	return n.failover.Run(ctx, cluster, failover.Repair{Recover: n.recovery.Again, Recall: n.leases.Recall, Holder: holder})
}

// pingForAPI has the API do without a database whose replay is held: changes to it would conflict with those that wait.
func (n *Node) pingForAPI(ctx context.Context) error {
	if n.journal.Replay().Status().Waiting {
		return journal.ErrReplaying
	}
	return n.store.Ping(ctx)
}

// storeProblem returns the reason why a reachable database is not used, if there is one.
func (n *Node) storeProblem() string {
	switch refusal := n.store.Fence().Refusal(); {
	case errors.Is(refusal, store.ErrSuperseded):
		return v1.StoreSuperseded
	case errors.Is(refusal, store.ErrReadOnly):
		return v1.StoreReadOnly
	case n.failover.OldSchema():
		return v1.StoreOldSchema
	case n.journal.Replay().Status().Waiting:
		return v1.StoreHeld
	case n.journal.Stats().Retention.Replaying || n.failover.Recovering():
		return v1.StoreReplaying
	}
	return ""
}

func (n *Node) failoverMetrics(gauge, counter metric) {
	gauge("store_refused", "1 while the only database servers that answer are read-only or superseded.",
		func() float64 { return flag(n.breaker.Open() && n.store.Fence().Refusal() != nil) })
	n.mirror.Metrics(gauge, counter, n.journal, n.clock)
}

// retainedStore is the store, with the writes of money that the journal is to deliver again.
type retainedStore struct {
	*sqlstore.Store
	direct journal.Direct
}

func (n *Node) retainedStore() retainedStore { return retainedStore{n.store, n.journal.Direct()} }

func (s retainedStore) SettleStay(ctx context.Context, x store.XDR) (bool, error) {
	return s.direct.SettleStay(ctx, x)
}
