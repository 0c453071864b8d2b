package server

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/cmd/node/dbfailover"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/media/overload"
	"github.com/conclave-voice/conclave/sites/coherence"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/breaker"
	"github.com/conclave-voice/conclave/store/distance"
	"github.com/conclave-voice/conclave/store/journal"
	"github.com/conclave-voice/conclave/store/journal/wal"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/replica"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// Files and folders in the data directory. If the store is SQLite, it is there, too.
const (
	lockFile    = "lock"
	journalDir  = "journal"
	replicaFile = "copy.db"
	partFile    = "offline-credit.json"
)

// contactTime bounds how long the start waits for a store that does not answer. It allows for a first host that is down.
const contactTime = 7 * time.Second

// openData takes the data directory for this process.
func (n *Node) openData(_ context.Context, _ settings) error {
	if err := os.MkdirAll(n.config.DataDir, 0o700); err != nil {
		return fmt.Errorf("--data %q: %w; name a directory that can be written", n.config.DataDir, err)
	}
	lock, err := os.OpenFile(filepath.Join(n.config.DataDir, lockFile), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return fmt.Errorf("--data %q: %w; name a directory that can be written", n.config.DataDir, err)
	}
	n.lock = lock
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		return fmt.Errorf("--data %q is in use by another node; stop that one or name another directory", n.config.DataDir)
	}
	return nil
}

// openStore opens the store and the copy of it on this node. A store that is away is no
// error where there is a copy that calls can be decided by.
func (n *Node) openStore(ctx context.Context, s settings) (err error) {
	logger := n.logger.Named("store")
	generation, err := n.config.KnownGeneration()
	if err != nil {
		n.logger.Warn("cannot read the generation of the database's last known primary", "error", err)
	}
	n.store, err = sqlstore.Open(ctx, s.dsn, sqlstore.WithLogger(logger), sqlstore.Unasked(), sqlstore.Claiming(generation))
	if err != nil {
		return err
	}
	guard := breaker.DefaultConfig()
	guard.Budget = n.config.StorePatience
	n.breaker = breaker.New(guard, func(ctx context.Context) error { return n.failover.Probe(ctx) }, n.clock, logger)
	n.breaker.Ping = n.store.PingPath
	n.coherence = &coherence.Coordinator{Node: n.config.Node, Store: n.store, Flush: n.flush, Logger: logger}
	n.database = api.NewDatabase(n.pingForAPI, n.clock)
	n.database.ConfirmEdit = func(ctx context.Context) error { return n.failover.ConfirmEdit(ctx) }
	n.database.SetShares(n.store.Connections(), n.customerShare)
	c := replica.DefaultConfig(filepath.Join(n.config.DataDir, replicaFile))
	c.MaxAge, c.Confirm = n.config.CopyMaxAge, func(ctx context.Context) error { return n.failover.AwaitConfirmation(ctx) }
	if n.replica, err = replica.Open(ctx, c, n.store, n.clock, logger); err != nil {
		return err
	}
	n.failover = n.newFailover(generation)
	n.distance = distance.NewGauge(n.store.Probe, clockwork.NewRealClock(), logger) // the network is real
	n.reader = replica.NewReader(n.store, n.replica, n.failover).Preferring(n.decidesLocally)
	contact, cancel := context.WithTimeout(ctx, contactTime)
	defer cancel()
	away := n.store.Ping(contact)
	if away == nil {
		if err := n.checkListedReleases(ctx, s); err != nil {
			return err
		}
		if err := n.prepareStore(ctx); err != nil {
			return err
		}
		n.distance.Calibrate(ctx)
		return nil
	}
	if err := n.replica.Usable(); err != nil {
		return fmt.Errorf("--store: %w; and the node cannot start without it: %w", away, err)
	}
	logger.Warn("database unavailable; starting from the local replica of the last run", "copy_of", n.replica.CopiedAt(), "error", away)
	if err := n.breaker.Do(ctx, func(context.Context) error { return away }); err != away {
		return err
	}
	return nil
}

// prepareStore migrates the schema, and makes the local copy if there is none: without one, a single slow answer
// would be the end of the node, and later of a call. Both can take minutes.
func (n *Node) prepareStore(ctx context.Context) error {
	err := n.store.CheckSchema(ctx)
	if errors.Is(err, store.ErrSchema) {
		err = n.startup().during(ctx, "migrating the database", func() error { return n.store.Migrate(ctx) })
	}
	if err != nil || n.replica.Usable() == nil {
		return err
	}
	return n.startup().during(ctx, "copying the database", func() error {
		if err := n.replica.Refresh(ctx); err != nil {
			n.logger.Warn("cannot create the local replica of the database", "error", err)
		}
		return nil
	})
}

// openJournal opens the journal with what earlier runs have left in it.
func (n *Node) openJournal(_ context.Context, s settings) (err error) {
	n.credit = billing.NewCredit(s.offlineCredit, n.replica.CopiedAt, n.clock)
	clustered, size, logger := n.config.ClusterDir != "", int64(n.config.JournalSize)<<20, n.logger.Named("journal")
	retention := n.failover.Retention(n.config.Node, n.config.JournalRetention, clustered)
	retention.Revised = n.replica.Learn
	if n.mirror, err = dbfailover.Open(dbfailover.Config{DataDir: n.config.DataDir, JournalSize: size, Retention: retention,
		Checkpoints: n.store.Checkpoints(), Clustered: clustered, Coherence: n.coherence, Logger: logger}); err != nil {
		return fmt.Errorf("--data %q: %w", n.config.DataDir, err)
	}
	n.journal, err = journal.Open(journal.Config{Gather: n.config.journalGather, Retention: retention,
		Config:   wal.Config{Dir: filepath.Join(n.config.DataDir, journalDir), MaxBytes: size},
		Recorded: n.credit.Told, Settled: n.credit.Told, Superseded: n.superseded, Deferred: n.opensAhead,
		Reserved: func(id store.ParticipantID, total money.Amount) { n.leases.Reserved(id, total) },
	}, n.store, n.breaker, n.clock, logger)
	if err != nil {
		return fmt.Errorf("--data %q: %w", n.config.DataDir, err)
	}
	n.store.Revisions(n.config.Node).Record(n.journal.Direct().Revise)
	for _, p := range n.journal.Promises() {
		n.credit.Hold(p.Participant.AccountID, p.Participant.ID, p.Owed())
		n.credit.HoldSpend(p.Participant, p.Owed())
	}
	return n.openParts()
}

// openParts finds out which part of the site's offline credit is this node's.
func (n *Node) openParts() (err error) {
	n.parts, err = billing.OpenParts(n.store, n.credit, store.Place{Site: n.config.Site, Node: n.config.Node},
		filepath.Join(n.config.DataDir, partFile), n.clock, n.logger.Named("billing"))
	if err != nil {
		return fmt.Errorf("--data %q: %w; remove the file %s; the node then has no offline credit until the database assigns its share",
			n.config.DataDir, err, partFile)
	}
	return nil
}

// begin records the new run. What earlier runs left open is closed once the store knows
// what they knew.
func (n *Node) begin(ctx context.Context, s settings) error {
	now := n.clock.Now().UTC()
	n.run = store.NodeRun{Place: store.Place{Site: n.config.Site, Node: n.config.Node}, Incarnation: now.UnixMicro(), StartedAt: now}
	if err := n.journal.StartRun(ctx, n.run); err != nil {
		return fmt.Errorf("--data %q: %w", n.config.DataDir, err)
	}
	if n.breaker.Open() {
		return nil
	}
	if err := n.parts.Look(ctx); err != nil {
		n.logger.Warn("cannot read this node's share of the offline credit; using the last known one", "error", err)
	}
	if n.config.Seed {
		return errors.Join(seed(ctx, n.store, n.config.Realm, now), seedCarrier(ctx, n.store, s.sip[0]), seedCalls(ctx, n.store))
	}
	return nil
}

// goingOn tells of calls that the site's nodes have.
func (n *Node) goingOn(ctx context.Context) (func(store.CallID) bool, error) {
	if n.cluster == nil {
		return billing.NoneGoOn(ctx)
	}
	return n.cluster.GoingOn(ctx)
}

// books is what billing reads and writes: decided by the store or its copy, written to
// the store or the journal.
func (n *Node) books() billing.Store {
	return struct {
		*replica.Reader
		*journal.Journal
	}{n.reader, n.journal}
}

// superseded is told of a conference that was opened without asking the store, and has lost to one of a higher epoch.
// In a cluster its callers look for the room's conference anew, which gives it an epoch that the store takes.
func (n *Node) superseded(c store.Conference) {
	running, err := n.host.Conference(c.ID)
	if err != nil || running.Leaving() {
		return
	}
	n.logger.Warn("conference superseded: the database knows a higher epoch of its room",
		"conference", c.ID, "room", c.RoomID, "epoch", c.Epoch)
	if n.cluster != nil {
		n.host.Supersede(c.RoomID, c.Kind, c.Epoch+1)
	} else if err := running.Do(conference.Command{Verb: conference.End, By: conference.By{API: "superseded"}}); err != nil {
		n.logger.Debug("the conference has ended already", "conference", c.ID, "error", err)
	}
}

// migrate brings the schema to this program's version, for a node that started without
// the store. Until then the store counts as away.
func (n *Node) migrate(ctx context.Context) error {
	for {
		contact, cancel := context.WithTimeout(ctx, contactTime)
		err := n.store.Ping(contact)
		cancel()
		if err == nil {
			err = n.store.Migrate(ctx)
		}
		if err == nil {
			n.checkRegion(ctx)
		}
		if err == nil || ctx.Err() != nil {
			break
		}
		n.logger.Debug("schema check failed; retrying", "error", err)
		if !pacing.Sleep(ctx, n.clock, watchEvery) {
			break
		}
	}
	<-ctx.Done()
	return nil
}

// checkRegion warns if the node's rows would be far away, and gives tables that a migration has added their localities.
func (n *Node) checkRegion(ctx context.Context) {
	if n.config.StoreRegion == "" {
		return
	}
	contact, cancel := context.WithTimeout(ctx, contactTime)
	defer cancel()
	if err := n.store.CheckRegion(contact, n.config.StoreRegion); err != nil {
		n.logger.Warn("--store-region has no effect", "error", err)
	} else if _, err := n.store.LocalizeNew(ctx); err != nil && ctx.Err() == nil {
		n.logger.Warn("cannot set the localities of new tables", "error", err, "fix", "run conclave init with --store-region")
	}
}

// watchEvery is how often the node looks at what its calls rely on.
const watchEvery = time.Second

// watch asks the store how it is, so that the first caller of an outage does not have to
// find out, and refuses calls while the journal could not keep their records, or audio
// would suffer.
func (n *Node) watch(ctx context.Context) error {
	detector := overload.Detector{Limit: float64(n.config.MaxMediaLoad) / 100}
	var complexity overload.Complexity
	for pacing.Sleep(ctx, n.clock, watchEvery) {
		n.applyOverload(&detector, &complexity)
		n.breaker.Check(ctx)
		full, refusing := n.journal.Accepts(), n.full.Load() != nil
		switch {
		case full != nil && !refusing:
			n.logger.Error("journal full: new calls are refused", "error", full)
			n.full.Store(&full)
			n.admit()
		case full == nil && refusing:
			n.logger.Info("new calls are accepted again")
			n.full.Store(nil)
			n.admit()
		}
	}
	return nil
}

// closeData closes what openData, openStore and openJournal opened.
func (n *Node) closeData() {
	if n.radius != nil {
		if err := n.radius.Close(); err != nil {
			n.logger.Warn("cannot close the RADIUS spool", "error", err)
		}
	}
	n.mirror.Close()
	if n.journal != nil {
		if err := n.journal.Close(); err != nil {
			n.logger.Warn("cannot close the journal", "error", err)
		}
	}
	if n.replica != nil {
		n.replica.Close()
	}
	if n.store != nil {
		n.store.Close()
	}
	if n.lock != nil {
		n.lock.Close()
	}
}
