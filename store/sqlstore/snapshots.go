package sqlstore

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/conclave-voice/conclave/internal/pacing"
)

// On CockroachDB a current read waits for uncommitted writes, and pushes later ones. So long reads there see the database as it was
// pastLag ago: transactions of that age are over, and the nearest replica has them.

// pastLag is a little more than that of follower_read_timestamp().
const (
	pastLag = 5 * time.Second
	asOf    = "SET TRANSACTION AS OF SYSTEM TIME '-5s'"
)

// ReportLag is the time after which statements, revenue and audits have a commit. It allows for the clock offset of CockroachDB's members.
func (s *Store) ReportLag() time.Duration {
	if s.dialect.cockroach() {
		return pastLag + 500*time.Millisecond
	}
	return 0
}

// snapshot runs do in a transaction that reads, and sees one instant. With past, that of CockroachDB is pastLag ago.
func (s *Store) snapshot(ctx context.Context, past bool, do func(querier) error) error {
	if s.tx != nil {
		return errors.New("a snapshot is not allowed within a transaction")
	}
	conn, err := s.read.Conn(ctx)
	if err != nil {
		return err
	}
	defer conn.Close()
	past = past && s.dialect.cockroach()
	options := &sql.TxOptions{ReadOnly: true}
	if s.dialect.pipelines && !past {
		options.Isolation = sql.LevelRepeatableRead // nothing is written that could conflict with others
	}
	t, err := conn.BeginTx(ctx, options)
	if err != nil {
		return err
	}
	defer t.Rollback()
	if past {
		if _, err := t.ExecContext(ctx, asOf); err != nil {
			return err
		}
	}
	return do(texts{t, s.dialect.unprepared})
}

// report is [Store.query] for long reads, which may be [Store.ReportLag] behind.
func (s *Store) report(ctx context.Context, what string, do func(querier) error) error {
	if s.tx != nil || !s.dialect.cockroach() {
		return s.query(ctx, what, do)
	}
	return s.retry(ctx, what, func() (class, error) {
		err := s.snapshot(ctx, true, do)
		if beforeSchema(err) {
			err = s.snapshot(ctx, false, do)
		}
		return s.dialect.classify(err), err
	})
}

// reportAll is [all] for a report.
func reportAll[T any](ctx context.Context, s *Store, what string, scan func(scanner) (T, error), query string, args ...any) (found []T, err error) {
	err = s.report(ctx, what, func(q querier) error {
		found, err = rows(ctx, q, scan, query, args...)
		return err
	})
	return found, err
}

// beforeSchema recognizes a read from before its database, table or column was made.
func beforeSchema(err error) bool {
	pg, is := errors.AsType[*pgconn.PgError](err)
	return is && (pg.Code == "3D000" || classifySQLState(pg.Code) == tableMissing)
}

// awaitPast waits until a snapshot of the past has all that is committed now.
func (s *Store) awaitPast(ctx context.Context) error {
	if !s.dialect.cockroach() {
		return nil
	}
	if err := s.answers(ctx); err != nil { // the first connection detects the kind of server
		return err
	}
	pacing.Sleep(ctx, pacing.Real, s.ReportLag())
	return ctx.Err()
}
