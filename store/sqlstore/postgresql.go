package sqlstore

import (
	"cmp"
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"io"
	"io/fs"
	"net"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/pressly/goose/v3"
	"github.com/pressly/goose/v3/lock"
)

// postgreSQL is the name of the dialect, which CockroachDB speaks too.
const postgreSQL = "PostgreSQL"

// connectTime is the connect timeout, unless the DSN has a connect_timeout. TCP backs off during an outage and notices its end late; a new
// attempt notices at once.
const connectTime = 3 * time.Second

// abandoned is the server's timeout for idle transactions. Without it, a vanished client's locks last until TCP notices, for hours. It
// exceeds the pause between two queries of a full copy to a slow disk.
const abandoned = "60s"

// limitTransactions does so for a connection, unless the DSN says otherwise. It is no parameter of
// the connection, for poolers refuse those that they do not know.
func limitTransactions(ctx context.Context, c *pgconn.PgConn) error {
	_, err := c.Exec(ctx, "SET idle_in_transaction_session_timeout = '"+abandoned+"'").ReadAll()
	if classifyPostgreSQL(err) == connectionLost {
		return err
	}
	return nil // the server does not support the setting
}

// openPostgreSQL connects to PostgreSQL or a compatible server.
func (s *Store) openPostgreSQL(ctx context.Context, dsn string, o options) error {
	config, err := pgx.ParseConfig(dsn)
	if err != nil {
		return err // pgx leaves the password out
	}
	config.RuntimeParams["application_name"] = cmp.Or(config.RuntimeParams["application_name"], "conclave")
	config.ConnectTimeout = cmp.Or(config.ConnectTimeout, connectTime)
	if config.RuntimeParams["idle_in_transaction_session_timeout"] == "" {
		config.AfterConnect = limitTransactions
	}
	config.OnNotice, config.Tracer = s.noticed, o.tracer
	// Preparing a statement would cost a round trip on each connection. pgx takes the mode of a batch from the
	// connection, so that is set for pipelines, and single statements name theirs.
	mode := config.DefaultQueryExecMode
	if mode == pgx.QueryExecModeCacheStatement { // pgx's default
		mode = pgx.QueryExecModeExec
	}
	config.DefaultQueryExecMode = pgx.QueryExecModeSimpleProtocol
	config.RuntimeParams["client_encoding"], config.RuntimeParams["standard_conforming_strings"] = "UTF8", "on" // it quotes for these
	s.fence = newFence(o)
	s.fence.hosts = connectorTo(config, s.fence)
	s.spares = &spares{Connector: s.fence.hosts, fence: s.fence}
	db := sql.OpenDB(s.spares)
	db.SetMaxOpenConns(o.connections)
	db.SetMaxIdleConns(o.connections)
	db.SetConnMaxLifetime(30 * time.Minute) // rebalances connections behind a load balancer
	s.write, s.read = db, db
	s.dialect = dialect{name: postgreSQL, classify: classifyPostgreSQL,
		unprepared: mode, pipelines: true, postgres: &s.fence.postgres, manyRows: manyRows{parameters: 30_000}, // of 65,535
		goose: goose.DialectPostgres, migrations: func(files fs.FS) fs.FS { return files }, locker: tableLocker}
	if o.skipPing {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, openTime)
	defer cancel()
	if err := s.answers(ctx); err != nil {
		s.Close()
		return err
	}
	return nil
}

func classifyPostgreSQL(err error) class {
	var pg *pgconn.PgError
	var connect *pgconn.ConnectError
	switch {
	case err == nil:
		return none
	case errors.Is(err, sql.ErrNoRows):
		return noRows
	case errors.Is(err, errGuard):
		return raceLost
	case errors.As(err, &connect), errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		return other // the server is unavailable, or the caller timed out
	case errors.As(err, &pg):
		if metRollback(pg) {
			return raceLost
		}
		if readOnly(pg) {
			return connectionLost
		}
		return classifySQLState(pg.Code)
	case broken(err):
		return connectionLost
	}
	return other
}

// dividedByZero recognizes a failed guard of a pipeline.
func dividedByZero(err error) bool {
	var pg *pgconn.PgError
	return errors.As(err, &pg) && pg.Code == "22012"
}

// metRollback knows a lost race that PostgreSQL reports as an internal error: the statement changed a
// row that others refer to, while the row's last writer was rolling back. Callers who come at once to a
// full account do that. The error has no code of its own, and its text is never translated.
func metRollback(err *pgconn.PgError) bool {
	return err.Code == "XX000" && strings.HasPrefix(err.Message, "new multixact has more than one updating member")
}

// classifySQLState goes by the codes of PostgreSQL's appendix A, which CockroachDB uses too, and
// by those that only CockroachDB has.
func classifySQLState(code string) class {
	switch code {
	case "23505":
		return uniqueViolation
	case "23503", "2201F": // a foreign key, and pipeline.referToAccounts in its place
		return referenceViolation
	case "23514", "23502", "22003", "22021": // CHECK, NOT NULL, number out of range, bytes that are not text
		return valueRefused
	case "42P01", "42703": // no such table, no such column
		return tableMissing
	case "40001", "40P01": // serialization failure, deadlock
		return raceLost
	case "40003", "57P01", "57P02": // completion unknown, the server stops
		return connectionLost
	case "25P03", "25P04", "57P05": // the server has closed a connection that was idle or open for long
		return connectionLost
	case "58C00", "58C01": // members of CockroachDB do not reach the data, or one another
		return connectionLost
	case "XXC02":
		return unlicensed
	}
	if code[:min(2, len(code))] == "08" { // connection exceptions
		return connectionLost
	}
	return other
}

// broken reports whether err is a connection failure.
func broken(err error) bool {
	var network net.Error
	return errors.As(err, &network) || pgconn.SafeToRetry(err) ||
		errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, net.ErrClosed) || errors.Is(err, driver.ErrBadConn)
}

// tableLocker lets one node migrate at a time. It is a row with a lease, because
// CockroachDB has no advisory locks. The others wait for long, because a new column of a large table can take hours there.
func tableLocker() (lock.Locker, error) {
	return lock.NewPostgresTableLocker(
		lock.WithTableLockTimeout(200*time.Millisecond, 5*3600*12), // 12 hours
		lock.WithTableUnlockTimeout(200*time.Millisecond, 150),
		lock.WithTableLogger(silent()))
}
