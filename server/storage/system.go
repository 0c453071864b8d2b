package storage

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/server/clustering"
	"github.com/conclave-voice/conclave/server/component"
	"github.com/conclave-voice/conclave/server/dbfailover"
	"github.com/conclave-voice/conclave/sites/coherence"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/breaker"
	"github.com/conclave-voice/conclave/store/distance"
	"github.com/conclave-voice/conclave/store/durable"
	"github.com/conclave-voice/conclave/store/failover"
	"github.com/conclave-voice/conclave/store/journal"
	"github.com/conclave-voice/conclave/store/journal/wal"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/replica"
	"github.com/conclave-voice/conclave/store/retention"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// Files and folders in the data directory.
const (
	JournalDir     = "journal"
	ReplicaFile    = "copy.db"
	shareFile      = "offline-credit.json"
	generationFile = "database.json"
)

// contactTime bounds how long the start waits for a store that does not answer. It allows for a first host that is down.
const contactTime = 7 * time.Second

// Config has a System's dependencies.
type Config struct {
	Settings
	DSN, DataDir string
	Credit       money.Amount // from Settings.Check
	Place        store.Place
	Clustered    bool
	// BeforeMigration may refuse the start. SlowStep runs a step of it that can take minutes.
	BeforeMigration func(context.Context, *sqlstore.Store) error
	SlowStep        func(ctx context.Context, status string, step func() error) error
	// FlushCalls has calls and conferences give their records to the journal.
	FlushCalls func(context.Context)
	// SweepVoiceMail is first called when the node runs.
	SweepVoiceMail func() store.Sweep
	// Superseded and Reserved are as in journal.Config.
	Superseded    func(store.Conference)
	Reserved      func(store.ParticipantID, money.Amount)
	CustomerShare func() float64
	Clock         clockwork.Clock
	Logger        hclog.Logger
}

// System is a node's storage.
type System struct {
	Store     *sqlstore.Store
	Breaker   *breaker.Breaker
	Database  *backend.Database
	Replica   *replica.Replica
	Reader    *replica.Reader
	Coherence *coherence.Coordinator
	Journal   *journal.Journal
	Mirror    *dbfailover.Copies
	Failover  *failover.Coordinator
	Credit    *billing.Credit
	Shares    *billing.Parts

	PersonalData backend.PersonalData

	config     Config
	distance   *distance.Gauge
	pruner     *retention.Pruner
	epochFloor atomic.Pointer[uint64] // the database's highest epoch after this node had started; nil: not read yet
	full       atomic.Pointer[error]

	releasesRead atomic.Bool // readReleases has succeeded
}

// New opens all parts. Close the system also after an error.
func New(ctx context.Context, c Config) (*System, error) {
	s := &System{config: c}
	if err := s.openStore(ctx); err != nil {
		return s, err
	}
	s.pruner = s.newPruner()
	return s, s.openJournal()
}

// KnownGeneration returns the newest primary of the database that a node has known, or zero.
func KnownGeneration(dataDir string) (store.Generation, error) {
	return durable.ReadJSON[store.Generation](filepath.Join(dataDir, generationFile))
}

// openStore does without the database if the local replica is usable.
func (s *System) openStore(ctx context.Context) (err error) {
	logger := s.config.Logger.Named("store")
	generation, err := KnownGeneration(s.config.DataDir)
	if err != nil {
		s.config.Logger.Warn("cannot read the generation of the database's last known primary", "error", err)
	}
	s.Store, err = sqlstore.Open(ctx, s.config.DSN, sqlstore.WithLogger(logger), sqlstore.WithoutPing(), sqlstore.Claiming(generation))
	if err != nil {
		return err
	}
	guard := breaker.DefaultConfig()
	guard.Budget = s.config.Timeout
	s.Breaker = breaker.New(guard, func(ctx context.Context) error { return s.Failover.Probe(ctx) }, s.config.Clock, logger)
	s.Breaker.Ping = s.Store.PingPath
	s.Coherence = &coherence.Coordinator{Node: s.config.Place.Node, Store: s.Store, Flush: s.flush, Logger: logger}
	s.Database = backend.NewDatabase(s.pingForAPI, s.config.Clock)
	s.Database.ConfirmEdit = func(ctx context.Context) error { return s.Failover.ConfirmEdit(ctx) }
	s.Database.SetShares(s.Store.Connections(), s.config.CustomerShare)
	c := replica.DefaultConfig(filepath.Join(s.config.DataDir, ReplicaFile))
	c.MaxAge, c.Confirm = s.config.CopyMaxAge, func(ctx context.Context) error { return s.Failover.AwaitConfirmation(ctx) }
	if s.Replica, err = replica.Open(ctx, c, s.Store, s.config.Clock, logger); err != nil {
		return err
	}
	s.Failover = failover.New(failover.Config{File: filepath.Join(s.config.DataDir, generationFile), Saved: generation,
		Store: s.Store, Breaker: s.Breaker, Replica: s.Replica, Clock: s.config.Clock, Logger: s.config.Logger,
		Journal: func() *journal.Journal { return s.Journal }})
	s.distance = distance.NewGauge(s.Store.Probe, clockwork.NewRealClock(), logger) // the network is real
	s.Reader = replica.NewReader(s.Store, s.Replica, s.Failover).Preferring(s.DecidesLocally)
	contact, cancel := context.WithTimeout(ctx, contactTime)
	defer cancel()
	outage := s.Store.Ping(contact)
	if outage == nil {
		if err := s.config.BeforeMigration(ctx, s.Store); err != nil {
			return err
		}
		if err := s.prepareStore(ctx); err != nil {
			return err
		}
		s.distance.Calibrate(ctx)
		return nil
	}
	if err := s.Replica.Usable(); err != nil {
		return fmt.Errorf("--store: %w; and the node cannot start without it: %w", outage, err)
	}
	logger.Warn("database unavailable; starting from the local replica of the last run", "copy_of", s.Replica.CopiedAt(), "error", outage)
	if err := s.Breaker.Do(ctx, func(context.Context) error { return outage }); err != outage {
		return err
	}
	return nil
}

// prepareStore migrates the schema, and makes the local copy if there is none: without one, a single slow answer
// would be the end of the node, and later of a call. Both can take minutes.
func (s *System) prepareStore(ctx context.Context) error {
	err := s.Store.CheckSchema(ctx)
	if errors.Is(err, store.ErrSchema) {
		err = s.config.SlowStep(ctx, "migrating the database", func() error { return s.Store.Migrate(ctx) })
	}
	if err != nil || s.Replica.Usable() == nil {
		return err
	}
	return s.config.SlowStep(ctx, "copying the database", func() error {
		if err := s.Replica.Refresh(ctx); err != nil {
			s.config.Logger.Warn("cannot create the local replica of the database", "error", err)
		}
		return nil
	})
}

// openJournal opens the journal with what earlier runs have left in it.
func (s *System) openJournal() (err error) {
	s.Credit = billing.NewCredit(s.config.Credit, s.Replica.CopiedAt, s.config.Clock)
	clustered, size, logger := s.config.Clustered, int64(s.config.JournalSize)<<20, s.config.Logger.Named("journal")
	retention := s.Failover.Retention(s.config.Place.Node, s.config.JournalRetention, clustered)
	retention.Revised = s.Replica.Learn
	if s.Mirror, err = dbfailover.Open(dbfailover.Config{DataDir: s.config.DataDir, JournalSize: size, Retention: retention,
		Watermarks: s.Store.Watermarks(), Clustered: clustered, Coherence: s.Coherence, Clock: s.config.Clock, Logger: logger}); err != nil {
		return fmt.Errorf("--data %q: %w", s.config.DataDir, err)
	}
	s.Journal, err = journal.Open(journal.Config{Gather: s.config.gather(), Retention: retention,
		Config:   wal.Config{Dir: filepath.Join(s.config.DataDir, JournalDir), MaxBytes: size},
		Recorded: s.Credit.Delivered, Settled: s.Credit.Delivered, Superseded: s.config.Superseded, Deferred: s.opensAhead,
		Reserved: s.config.Reserved,
	}, s.Store, s.Breaker, s.config.Clock, logger)
	if err != nil {
		return fmt.Errorf("--data %q: %w", s.config.DataDir, err)
	}
	s.Store.Revisions(s.config.Place.Node).Record(s.Journal.Direct().Revise)
	for _, p := range s.Journal.Promises() {
		s.Credit.Hold(p.Participant.AccountID, p.Participant.ID, p.Owed())
		s.Credit.HoldSpend(p.Participant, p.Owed())
	}
	return s.openShares()
}

// openShares reads this node's share of the site's offline credit.
func (s *System) openShares() (err error) {
	s.Shares, err = billing.OpenParts(s.Store, s.Credit, s.config.Place,
		filepath.Join(s.config.DataDir, shareFile), s.config.Clock, s.config.Logger.Named("billing"))
	if err != nil {
		return fmt.Errorf("--data %q: %w; remove the file %s; the node then has no offline credit until the database assigns its share",
			s.config.DataDir, err, shareFile)
	}
	return nil
}

// AddDatabase lists the components that watch and copy the database. cluster may be nil.
func (s *System) AddDatabase(l *component.List, cluster *clustering.Cluster) {
	l.Add("store", s.Breaker.Run)
	l.Add("database of the API", s.Database.Run)
	l.Add("schema", s.migrate)
	l.Add("local replica", s.Replica.Run)
	l.Add("distance", s.distance.Run)
	l.Add("admission", func(ctx context.Context) error { return s.tendAdmission(ctx, cluster) })
	l.Add("retention", s.pruner.Run)
}

// AddJournal lists those that write to it.
func (s *System) AddJournal(l *component.List, cluster *clustering.Cluster, repair failover.Repair) {
	var others failover.Cluster
	if cluster != nil {
		others = cluster.Generations()
	}
	l.Add("journal", s.Journal.Run)
	l.Add("database failover", func(ctx context.Context) error { return s.Failover.Run(ctx, others, repair) })
	l.Add("offline credit", s.Shares.Run)
}

// Close closes the parts that are open.
func (s *System) Close() (err error) {
	s.Mirror.Close()
	if s.Journal != nil {
		err = s.Journal.Close()
	}
	if s.Replica != nil {
		s.Replica.Close()
	}
	if s.Store != nil {
		s.Store.Close()
	}
	return err
}
