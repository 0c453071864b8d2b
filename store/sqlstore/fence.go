package sqlstore

import (
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"hash/fnv"
	"maps"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// Fence keeps connections away from servers that are read-only or superseded. A nil Fence, that of SQLite, does nothing.
//
// The database stores a generation, and the server for which it was begun: system identifier, timeline, and the OID of the
// table, which a restore from a dump changes. A node that finds another server there has found a promoted replica or a
// restored backup, and begins a higher generation. A former primary keeps its old one, and is refused by all nodes that know a
// higher one. Timelines alone would not do: that of a restored backup may be lower, or belong to another system.
type Fence struct {
	claims     bool // it begins generations; only nodes do
	hosts      *hosts
	postgres   atomic.Bool   // the server is not CockroachDB
	identifies atomic.Bool   // the server answers identityQuery
	pooled     atomic.Bool   // a connection has led to a pooler
	epoch      atomic.Uint64 // connections that were admitted in an earlier one are closed

	mu       sync.Mutex
	newest   map[uint64]uint64           // generations by database
	database uint64                      // the one that the last connection has led to
	refusal  error                       // of the last attempt that found no usable server, unless one was admitted since
	inUse    map[string]bool             // the addresses of admitted connections
	open     map[socket]store.Generation // admitted connections, if their server has its own generation
}

// WithGeneration has the store refuse servers from before a generation.
func WithGeneration(newest store.Generation) Option { return func(o *options) { o.known = newest } }

// Claiming is WithGeneration for a node, which also begins a new generation when it finds that the server has been replaced.
func Claiming(newest store.Generation) Option {
	return func(o *options) { o.claims, o.known = true, newest }
}

func newFence(o options) *Fence {
	return &Fence{claims: o.claims, database: o.known.Database, newest: map[uint64]uint64{o.known.Database: o.known.Number},
		inUse: map[string]bool{}, open: map[socket]store.Generation{}}
}

// Fence returns the store's fence.
func (s *Store) Fence() *Fence { return s.fence }

// Generation is the newest that is known of this store's database.
func (f *Fence) Generation() store.Generation {
	if f == nil {
		return store.Generation{}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	return store.Generation{Database: f.database, Number: f.newest[f.database]}
}

// Learn takes in a generation that another node knows. If it is newer, all connections are made anew, and running statements fail.
func (f *Fence) Learn(g store.Generation) {
	if f == nil {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.learn(g)
}

func (f *Fence) learn(g store.Generation) {
	if g.Number > f.newest[g.Database] {
		f.newest[g.Database] = g.Number
		if g.Database == f.database {
			f.epoch.Add(1)
		}
		// A statement that was sent to a dead primary would otherwise wait for its whole timeout.
		for s, of := range f.open {
			if of.Database == g.Database && of.Number < g.Number {
				s.Close()
			}
		}
	}
}

// track notes the generation of an admitted connection, and forgets closed ones. The lock is held.
func (f *Fence) track(c *pgconn.PgConn, id identity) {
	maps.DeleteFunc(f.open, func(s socket, _ store.Generation) bool { return control(s, func(uintptr) {}) != nil })
	s, ok := socketOf(c)
	delete(f.open, s)
	if ok && id.generation.Number != 0 && !id.replaced {
		f.open[s] = id.generation
	}
}

// Refusal is store.ErrReadOnly or store.ErrSuperseded while only such servers answer, and otherwise nil.
func (f *Fence) Refusal() error {
	if f == nil {
		return nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.refusal
}

// Identifies reports whether the server provides the identity needed to recognize a former primary.
func (f *Fence) Identifies() bool { return f != nil && f.identifies.Load() }

// Pooled reports whether a pooler may switch servers behind the store's open connections.
func (f *Fence) Pooled() bool { return f != nil && f.pooled.Load() }

// Rivals reports whether the URL names several PostgreSQL servers, of which one could supersede another.
func (f *Fence) Rivals() bool { return f != nil && f.hosts.rivals() }

// Survey connects to each host once, to find a replica that was promoted while its primary runs.
func (f *Fence) Survey(ctx context.Context) { f.hosts.survey(ctx) }

const (
	readOnlyQuery = "SELECT current_setting('transaction_read_only'), pg_backend_pid()"
	// thisServer begins with the timeline, which is the first part of a WAL file's name. A standby may not ask for that.
	thisServer = `CASE WHEN pg_is_in_recovery() THEN '' ELSE substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8) END
		|| '/' || (SELECT system_identifier FROM pg_control_system()) || '/' || tableoid`
	identityQuery = readOnlyQuery + ", origin, generation, server = " + thisServer + ", pg_postmaster_start_time() FROM database_identity"
)

var errNoIdentity = fmt.Errorf("%w: the table database_identity is empty, as during a restore", store.ErrUnreached)

// identity is a server's answer to identityQuery.
type identity struct {
	readOnly   bool
	generation store.Generation // zero: not reported
	replaced   bool             // the generation was begun for another server
}

func (f *Fence) identify(ctx context.Context, c *pgconn.PgConn) (id identity, err error) {
	var row []string
	postgres := c.ParameterStatus("crdb_version") == ""
	if postgres {
		f.postgres.Store(true)
		row, err = oneRow(ctx, c, identityQuery)
	}
	if len(row) == 0 && (err == nil || unsupported(err)) {
		row, err = oneRow(ctx, c, readOnlyQuery)
	}
	if err != nil {
		return id, err
	}
	id.readOnly = len(row) > 0 && row[0] == "on"
	// A pooler gives its clients process ids of its own, because their cancel requests must reach it.
	if postgres && len(row) > 1 && row[1] != strconv.FormatUint(uint64(c.PID()), 10) {
		f.pooled.Store(true)
	}
	if len(row) == 6 {
		origin := fnv.New32a()
		origin.Write([]byte(row[2]))
		id.generation.Database, id.replaced = uint64(origin.Sum32()), row[4] != "t"
		id.generation.Number, err = strconv.ParseUint(row[3], 10, 64)
		f.identifies.Store(true)
		c.CustomData()[runKey] = row[3] + "/" + row[5]
	}
	return id, err
}

// unsupported recognizes a database that is not migrated yet, and a hosted one that keeps the functions from its users.
func unsupported(err error) bool {
	pg, ok := errors.AsType[*pgconn.PgError](err)
	return ok && (pg.Code[:2] == "42" || pg.Code == "0A000" || pg.Code == "55000")
}

// oneRow returns the first row of a query as text; nil if there is none.
func oneRow(ctx context.Context, c *pgconn.PgConn, query string) (row []string, err error) {
	results, err := c.Exec(ctx, query).ReadAll()
	if err != nil || len(results) == 0 || len(results[0].Rows) == 0 {
		return nil, err
	}
	for _, value := range results[0].Rows[0] {
		row = append(row, string(value))
	}
	return row, nil
}

// claim begins a generation where the condition holds. Its number is the time if possible, so that two nodes that cannot
// hear of each other do not give two servers the same.
func (f *Fence) claim(ctx context.Context, c *pgconn.PgConn, database uint64, condition string) error {
	f.mu.Lock()
	least := max(uint64(time.Now().UnixMicro()), f.newest[database]+1)
	f.mu.Unlock()
	_, err := oneRow(ctx, c, fmt.Sprintf("UPDATE database_identity SET generation = GREATEST(generation + 1, %d), server = %s WHERE %s",
		least, thisServer, condition))
	return err
}

// A connection keeps the epoch in which it was admitted, and the run of its server.
const epochKey, runKey = "epoch", "run"

func runOf(c *pgx.Conn) string {
	run, _ := c.PgConn().CustomData()[runKey].(string)
	return run
}

// admit returns an error if a connection leads to a server that must not be used.
func (f *Fence) admit(ctx context.Context, c *pgconn.PgConn) error {
	id, err := f.identify(ctx, c)
	if err == nil && id.replaced && !id.readOnly && f.claims {
		if err = f.claim(ctx, c, id.generation.Database, "server <> "+thisServer); err == nil {
			id, err = f.identify(ctx, c)
		}
	}
	if err != nil {
		return err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	g, address := id.generation, c.Conn().RemoteAddr().String()
	switch {
	case id.readOnly:
		f.leave(address)
		return store.ErrReadOnly
	case g.Number < f.newest[g.Database] && !id.replaced && !fault.Planted(fault.PrimaryUnfenced):
		f.leave(address)
		return store.ErrSuperseded
	}
	f.track(c, id)
	if g.Database != 0 {
		f.database = g.Database
		f.learn(g)
	}
	f.refusal, f.inUse[address] = nil, true
	c.CustomData()[epochKey] = f.epoch.Load()
	return nil
}

// noteRefusal takes the result of an attempt that has tried all hosts. The refusal of a single host says nothing about the others.
func (f *Fence) noteRefusal(err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch {
	case errors.Is(err, store.ErrSuperseded):
		f.refusal = store.ErrSuperseded
	case errors.Is(err, store.ErrReadOnly) && f.refusal == nil: // a superseded primary is more worth reporting than its standby
		f.refusal = store.ErrReadOnly
	}
}

// leave has all connections made anew if some lead to the address of a refused server. A pooler keeps idle connections open while it
// switches servers, so they lead to the refused one too. The lock is held.
func (f *Fence) leave(address string) {
	if f.inUse[address] {
		clear(f.inUse)
		f.epoch.Add(1)
	}
}

// admitted reports whether a connection may still be used.
func (f *Fence) admitted(c *pgx.Conn) bool {
	return c.PgConn().CustomData()[epochKey] == f.epoch.Load()
}

// reuse is asked before the pool hands a connection out again.
func (f *Fence) reuse(_ context.Context, c *pgx.Conn) error {
	if !f.admitted(c) {
		return driver.ErrBadConn
	}
	return nil
}

// refusedWrite has all connections made anew if a server has turned read-only, or a pooler has switched to such a one.
func (f *Fence) refusedWrite(_ *pgconn.PgConn, err *pgconn.PgError) (keepOpen bool) {
	if readOnly(err) {
		f.epoch.Add(1)
	}
	return err.SeverityUnlocalized != "FATAL" && err.Severity != "FATAL" // as pgx does by default
}

// readOnly recognizes a write that was refused, and a serializable transaction at a standby.
func readOnly(err *pgconn.PgError) bool {
	return err.Code == "25006" || err.Code == "0A000" && (err.Routine == "check_XactIsoLevel" || err.Routine == "check_transaction_isolation")
}

// checkServer admits an open connection anew. Behind a pooler, or after a restore in place, it leads to another
// database than it did.
func (s *Store) checkServer(ctx context.Context) error {
	return s.withServer(ctx, "check the database server", func(c *pgconn.PgConn) error {
		err := s.fence.admit(ctx, c)
		s.fence.noteRefusal(err)
		return err
	})
}

// Adopt makes the server the newest primary of its database, although another one has superseded it.
func (s *Store) Adopt(ctx context.Context) error {
	const what = "adopt the database server"
	if err := s.CheckSchema(ctx); err != nil {
		return err
	}
	if !s.fence.Identifies() {
		return fmt.Errorf("%s: fencing needs a PostgreSQL server that reports its timeline, and this one does not", what)
	}
	return s.withServer(ctx, what, func(c *pgconn.PgConn) error { return s.fence.claim(ctx, c, s.fence.Generation().Database, "TRUE") })
}

func (s *Store) withServer(ctx context.Context, what string, do func(*pgconn.PgConn) error) error {
	if s.fence == nil {
		return nil
	}
	conn, err := s.write.Conn(ctx)
	if err != nil {
		return s.wrap(what, err)
	}
	defer conn.Close()
	return s.wrap(what, conn.Raw(func(c any) error { return do(c.(*stdlib.Conn).Conn().PgConn()) }))
}
