package sqlstore

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	"github.com/hashicorp/go-hclog"
	"golang.org/x/sync/singleflight"

	"github.com/conclave-voice/conclave/store"

	"github.com/jackc/pgx/v5"
)

// Store keeps everything in a SQL database. It implements store.Store and is safe
// for concurrent use.
type Store struct {
	write      *sql.DB         // transactions
	read       *sql.DB         // single SELECTs; on PostgreSQL the same pool
	lookups    *lookups        // read, with cached statements; nil: the driver caches them
	writes     *preparedWrites // write, with cached statements; nil: not SQLite
	dialect    dialect
	logger     hclog.Logger
	nearby     atomic.Bool            // follower reads are allowed: see CheckRegion
	notice     atomic.Pointer[string] // the last about CockroachDB's licence
	spares     *spares                // nil: connecting costs nothing
	fence      *Fence                 // nil: SQLite
	pings      singleflight.Group
	admissions admissionQueue
	recorded   recordedConferences
	locked     sync.Map // by store.AccountID: those that batches do not wait for again (locked.go)
	edits      editLog  // by this Store and, as far as they have announced them, by other nodes
	ownEdits   editLog
	recorder   atomic.Pointer[Recorder] // nil: revisions are not recorded
	tx         *tx                      // set within Once: everything happens in it
	memo       *memo                    // set within a draft: it answers find and all
	origin     *Store                   // set in a Stage: the store that it has copied

	packsTraces atomic.Bool
}

var _ store.Store = (*Store)(nil)

// Option configures Open.
type Option func(*options)

type options struct {
	logger      hclog.Logger
	connections int
	skipPing    bool
	claims      bool
	known       store.Generation
	tracer      pgx.QueryTracer // for tests
}

// WithLogger logs retries and their reasons. By default nothing is logged.
func WithLogger(l hclog.Logger) Option { return func(o *options) { o.logger = l } }

// WithConnections limits the connections to PostgreSQL; the default is 32. Queries wait for a free one. SQLite has one writer and four
// readers.
func WithConnections(most int) Option { return func(o *options) { o.connections = most } }

// WithoutPing opens a PostgreSQL store that may be unavailable. Open then fails only for an invalid DSN.
func WithoutPing() Option { return func(o *options) { o.skipPing = true } }

// Open connects to sqlite:///path/to/file.db (or a plain path; the file and its
// folder are made if need be) or postgresql://user@host:port/database, which may name several
// hosts with commas in between: the next is used when one does not answer. It fails if
// the DSN is wrong, which the error explains without the password, or the database
// does not answer within 10 s. Call Migrate before anything else.
func Open(ctx context.Context, dsn string, opts ...Option) (*Store, error) {
	o := options{logger: hclog.NewNullLogger(), connections: 32}
	for _, set := range opts {
		set(&o)
	}
	target, err := parseDSN(dsn)
	if err != nil {
		return nil, err
	}
	s := &Store{logger: o.logger}
	if target.file != "" {
		err = s.openSQLite(ctx, target.file)
	} else {
		err = s.openPostgreSQL(ctx, target.url, o)
	}
	if err != nil {
		return nil, fmt.Errorf("open the database %s: %w", redacted(dsn), err)
	}
	return s, nil
}

// openTime bounds the first contact.
const openTime = 10 * time.Second

// answers returns an error unless both pools reach the database.
func (s *Store) answers(ctx context.Context) error {
	if err := s.write.PingContext(ctx); err != nil {
		return err
	}
	if s.read == s.write {
		return nil
	}
	return s.read.PingContext(ctx)
}

// Close disconnects after running queries have finished.
func (s *Store) Close() error {
	if s.tx != nil {
		return errors.New("close the database: not allowed within a transaction")
	}
	err := s.write.Close()
	if s.read != s.write {
		err = errors.Join(s.read.Close(), err)
	}
	return err
}

// Once runs seed in one transaction unless it has succeeded before.
func (s *Store) Once(ctx context.Context, name string, seed func(ctx context.Context, tx store.Store) error) (bool, error) {
	run := uuid.NewString() // identifies this call's mark
	ran := false
	err := s.transact(ctx, "once "+name, func(q tx) error {
		ran = false
		n, err := insert(ctx, q, "once", "name, run, done_at", "ON CONFLICT (name) DO NOTHING", name, run, micros(time.Now()))
		if err != nil {
			return err
		}
		if n == 0 {
			ran, err = q.mine(ctx, "SELECT COUNT(*) FROM once WHERE name = $1 AND run = $2", name, run)
			return err
		}
		ran = true
		return seed(ctx, s.within(q))
	})
	return ran && err == nil, err
}

// within returns a store that runs everything in the transaction q.
func (s *Store) within(q tx) *Store {
	q.capture = nil // a row may be written before a later part watches it
	return &Store{write: s.write, read: s.read, lookups: s.lookups, dialect: s.dialect, logger: s.logger, tx: &q}
}
