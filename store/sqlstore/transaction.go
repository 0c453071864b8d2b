package sqlstore

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

// querier is a database or a transaction.
type querier interface {
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
}

// tx is an open transaction.
type tx struct {
	querier
	// unsure is set if an earlier attempt may have committed, so existing rows may be its own.
	unsure   bool
	manyRows // of the dialect
	edits    *edits
	session  session
	capture  *capture // nil: no revision is recorded
	// later are writes that nothing in the transaction reads. They are sent with COMMIT.
	later *pipeline
}

// run runs a pipeline within the transaction, in one round trip.
func (t tx) run(ctx context.Context, p *pipeline) error { return t.session.run(ctx, p) }

// mine reports whether an earlier attempt of this transaction wrote the existing rows. query counts marks unique to it.
func (t tx) mine(ctx context.Context, query string, args ...any) (bool, error) {
	if !t.unsure {
		return false, nil
	}
	n, err := count(ctx, t, query, args...)
	return n > 0, err
}

// gone treats "not found" as success if an earlier attempt may have removed the row.
func (t tx) gone(err error) error {
	if t.unsure && (errors.Is(err, store.ErrNotFound) || errors.Is(err, sql.ErrNoRows)) {
		return nil
	}
	return err
}

const (
	pauseFirst = 2 * time.Millisecond
	pauseMost  = 250 * time.Millisecond
	// maxConnectionLosses bounds retries after broken connections: the caller knows better how long an outage may last.
	maxConnectionLosses = 3
	// loudAfter is the number of attempts after which retries are logged above debug level.
	loudAfter = 20
)

// transact runs do in a serializable transaction, and retries it on conflicts while ctx allows. do may affect only the database and
// variables that it resets. what labels errors.
func (s *Store) transact(ctx context.Context, what string, do func(q tx) error) error {
	return s.transactAt(ctx, serializable, what, do)
}

func (s *Store) transactAt(ctx context.Context, level isolation, what string, do func(q tx) error) error {
	if s.tx != nil {
		return s.wrap(what, do(*s.tx))
	}
	unsure := false
	var revised *capture
	nextCapture := func() *capture {
		if unsure && revised != nil && revised.keep != nil {
			revised.inherited = true
		} else {
			revised = s.newCapture()
		}
		return revised
	}
	err := s.retry(ctx, what, func() (class, error) {
		committing, err := s.attempt(ctx, level, unsure, nextCapture, do)
		c := s.dialect.classify(err)
		if committing && c != none && !c.aborted() {
			unsure = true
			err = fmt.Errorf("it is unknown whether the transaction was committed: %w", err)
		}
		return c, err
	})
	if err != nil {
		return err
	}
	return s.wrap(what, revised.publish(ctx))
}

// attempt runs the transaction on one connection, and reports whether an error came from COMMIT or from the writes sent with it.
func (s *Store) attempt(ctx context.Context, level isolation, unsure bool, nextCapture func() *capture, do func(q tx) error,
) (committing bool, err error) {
	t, err := s.begin(ctx, level)
	if err != nil {
		return false, err
	}
	defer t.close(ctx)
	var q tx
	committing, err = t.transact(ctx, func() (*pipeline, error) {
		q = tx{querier: texts{t, s.dialect.unprepared}, unsure: unsure, manyRows: s.dialect.manyRows, edits: new(edits),
			session: t, capture: nextCapture(), later: s.newPipeline()}
		if err := do(q); err != nil {
			return nil, err
		}
		return q.later, q.capture.finish(q.later)
	})
	if committing {
		s.noteEdits(*q.edits) // also after an error: the commit may have succeeded
	}
	return committing, err
}

// finish adds the last writes of a method. They go with COMMIT, unless the transaction is a caller's, who may read them.
func (s *Store) finish(ctx context.Context, q tx, build func(*pipeline)) error {
	if s.tx == nil {
		build(q.later)
		return nil
	}
	p := s.newPipeline()
	build(p)
	return q.run(ctx, p)
}

// query runs a single SELECT, again if the connection broke.
func (s *Store) query(ctx context.Context, what string, do func(q querier) error) error {
	if s.tx != nil {
		return s.wrap(what, do(s.tx))
	}
	return s.retry(ctx, what, func() (class, error) {
		err := do(texts{s.reader(), s.dialect.unprepared})
		return s.dialect.classify(err), err
	})
}

// retry runs attempt until it succeeds, fails permanently, or ctx is done, with exponential backoff and jitter.
func (s *Store) retry(ctx context.Context, what string, attempt func() (class, error)) error {
	lost := 0
	for try := 1; ; try++ {
		c, err := attempt()
		if c == connectionLost {
			lost++
		}
		if !c.again() || lost > maxConnectionLosses || ctx.Err() != nil {
			return s.wrap(what, err)
		}
		if try >= loudAfter {
			s.logger.Warn("database transaction failed; retrying", "what", what, "attempt", try, "error", err)
		} else {
			s.logger.Debug("database transaction failed; retrying", "what", what, "attempt", try, "error", err)
		}
		if !pacing.Sleep(ctx, pacing.Real, rand.N(2*pacing.Backoff(pauseFirst, pauseMost, try))) {
			return s.wrap(what, errors.Join(ctx.Err(), err))
		}
	}
}

const danglingReference = "it refers to something that does not exist, or that belongs to another customer"

// wrap names the operation, and maps database errors to those of package store.
func (s *Store) wrap(what string, err error) error {
	if err == nil {
		return nil
	}
	switch s.dialect.classify(err) {
	case noRows:
		err = store.ErrNotFound
	case uniqueViolation:
		err = fmt.Errorf("%w (%w)", store.ErrConflict, err)
	case referenceViolation:
		err = fmt.Errorf("%w: %s (%w)", store.ErrNotFound, danglingReference, err)
	case valueRefused:
		err = fmt.Errorf("%w value: the database rejects it (%w)", store.ErrInvalid, err)
	case tableMissing:
		err = fmt.Errorf("%w: %s (%w)", store.ErrSchema, migrateFix, err)
	case unlicensed:
		err = fmt.Errorf("%w: %s (%w)", store.ErrUnreached, licenceFault, err)
	case connectionLost:
		err = fmt.Errorf("%w: %w", store.ErrUnreached, err)
	}
	return fmt.Errorf("%s: %w", what, err)
}

// texts sanitizes the text in statements: PostgreSQL accepts only UTF-8 without NUL, but callers may send any bytes.
type texts struct {
	querier
	unprepared any // of the dialect
}

func (t texts) ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error) {
	return t.querier.ExecContext(ctx, query, t.ready(args)...)
}

func (t texts) QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error) {
	return t.querier.QueryContext(ctx, query, t.ready(args)...)
}

func (t texts) QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row {
	return t.querier.QueryRowContext(ctx, query, t.ready(args)...)
}

func (t texts) ready(args []any) []any {
	args = clean(args)
	if t.unprepared == nil {
		return args
	}
	return append([]any{t.unprepared}, args...)
}

// clean replaces invalid UTF-8 and NUL with U+FFFD, and values of our own types with plain ones. It modifies args in place.
func clean(args []any) []any {
	for i, a := range args {
		switch v := reflect.ValueOf(a); v.Kind() {
		case reflect.String:
			args[i] = strings.ReplaceAll(strings.ToValidUTF8(v.String(), "\uFFFD"), "\x00", "\uFFFD")
		case reflect.Int, reflect.Int64:
			args[i] = v.Int()
		}
	}
	return args
}
