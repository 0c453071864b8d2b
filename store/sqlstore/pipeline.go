package sqlstore

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"math/bits"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/conclave-voice/conclave/store"
)

// pipeline is a list of statements that do not depend on one another's results in Go.
//
// PostgreSQL and CockroachDB get it as one message of the simple protocol, which is one transaction and one
// round trip. The server reads the whole message before it runs any of it, so no lock is ever held while the network
// is waited for, not even when the link is cut. One that writes runs at READ COMMITTED: a statement waits for a row's other
// writer and goes on, where a serializable one would fail, and on CockroachDB reading waits for nobody. So a pipeline that was
// planned from rows read earlier must say what it relies on, by lockRows, require and expect.
//
// SQLite, and a transaction under way, run the statements one by one.
type pipeline struct {
	manyRows
	remote     bool // the database has concurrent writers, and can lock rows
	cockroach  bool // as in dialect
	writes     bool
	statements []statement
	trail      []store.TrailEntry // that the statements insert
}

// statement is SQL with an optional common table expression before it.
type statement struct {
	with, text string
	args       []any
	each       func(scanner) error // called for each result row; nil: no result
	rows       int                 // that it must change; 0: any number
	guard      bool                // its one value must be 1
}

// errGuard means that a requirement of a pipeline did not hold. The pipeline has had no effect.
var errGuard = errors.New("the rows have changed since they were read")

func (s *Store) newPipeline() *pipeline {
	return &pipeline{manyRows: s.dialect.manyRows, remote: s.dialect.pipelines, cockroach: s.dialect.cockroach()}
}

// exec adds a statement that writes.
func (p *pipeline) exec(text string, args ...any) { p.add(statement{text: text, args: args}) }

// query adds a SELECT, and calls each for its rows.
func (p *pipeline) query(each func(scanner) error, text string, args ...any) {
	p.add(statement{text: text, args: args, each: each})
}

// require ends the pipeline with errGuard unless the condition holds.
func (p *pipeline) require(condition string, args ...any) {
	p.add(statement{text: "SELECT CASE WHEN " + condition + " THEN 1 ELSE 0 END", args: args, guard: true})
}

// requireEach is require for a condition on each of the rows, which it reads as the table v.
func (p *pipeline) requireEach(columns string, rows [][]any, condition string) {
	for part := range p.chunks(rows) {
		p.add(statement{with: p.relation(columns, part), args: slices.Concat(part...), guard: true,
			text: "SELECT CASE WHEN EXISTS (SELECT 1 FROM v WHERE NOT (" + condition + ")) THEN 0 ELSE 1 END"})
	}
}

func (p *pipeline) add(s statement) {
	p.writes = p.writes || s.each == nil && !s.guard
	p.statements = append(p.statements, s)
}

// lockRows locks rows of a table in the order of their keys, so that two pipelines do not deadlock. On PostgreSQL, rows that
// refer to them can still be inserted.
func lockRows[ID ~string](p *pipeline, table, key string, ids []ID) {
	if len(ids) > 0 {
		condition, args := among(key, ids)
		p.lock("SELECT 1 FROM "+table+" WHERE "+condition+" ORDER BY "+key, args...)
	}
}

// lock locks the rows that a query selects.
func (p *pipeline) lock(query string, args ...any) {
	if p.remote {
		p.exec(query+" FOR NO KEY UPDATE", args...)
	}
}

// queryAmong adds a SELECT whose text ends with a column, for the rows that have one of the ids there.
func queryAmong[ID ~string](p *pipeline, each func(scanner) error, text string, ids []ID) {
	for part := range divide(ids, p.parameters, p.fewSizes) {
		condition, args := among("", part)
		p.query(each, text+condition, args...)
	}
}

// insert adds rows to a table. suffix may say what happens on a conflict.
func (p *pipeline) insert(table, columns, suffix string, rows [][]any) {
	for part := range p.chunks(rows) {
		p.exec("INSERT INTO "+table+" ("+columns+") VALUES "+p.tuples(len(part), len(part[0]))+" "+suffix, slices.Concat(part...)...)
	}
}

// each adds a statement that writes, and that reads the rows as the table v. It has no parameters of its own.
func (p *pipeline) each(columns string, rows [][]any, text string) {
	for part := range p.chunks(rows) {
		p.add(statement{with: p.relation(columns, part), text: text, args: slices.Concat(part...)})
	}
}

// queryEach is each for a SELECT.
func (p *pipeline) queryEach(each func(scanner) error, columns string, rows [][]any, text string) {
	for part := range p.chunks(rows) {
		p.add(statement{with: p.relation(columns, part), text: text, args: slices.Concat(part...), each: each})
	}
}

// expect is each for a statement that must change one row for each of v. If not, the pipeline ends with errGuard.
func (p *pipeline) expect(columns string, rows [][]any, text string) {
	for part := range p.chunks(rows) {
		p.add(statement{with: p.relation(columns, part), text: text, args: slices.Concat(part...), rows: len(part)})
	}
}

// chunks divides rows so that no statement has too many parameters.
func (p *pipeline) chunks(rows [][]any) iter.Seq[[][]any] {
	if len(rows) == 0 {
		return func(func([][]any) bool) {}
	}
	return divide(rows, p.parameters/len(rows[0]), p.fewSizes)
}

// divide yields parts of at most most elements. With fewSizes their lengths are powers of four, so that statements repeat.
func divide[T any](all []T, most int, fewSizes bool) iter.Seq[[]T] {
	return func(yield func([]T) bool) {
		for rest := all; len(rest) > 0; {
			n := min(len(rest), most)
			if fewSizes {
				n = 1 << ((bits.Len(uint(n)) - 1) &^ 1)
			}
			if !yield(rest[:n]) {
				return
			}
			rest = rest[n:]
		}
	}
}

// relation defines the table v. Parameters have no types, so the columns are cast by the values of the first row:
// whole numbers to BIGINT, and all else, NULL too, to TEXT.
func (p *pipeline) relation(columns string, rows [][]any) string {
	first := clean(slices.Clone(rows[0]))
	names := strings.Split(columns, ",")
	for i, name := range names {
		kind := "TEXT"
		if _, whole := first[i].(int64); whole {
			kind = "BIGINT"
		}
		names[i] = fmt.Sprintf("CAST(column%d AS %s) AS %s", i+1, kind, strings.TrimSpace(name))
	}
	return "v AS (SELECT " + strings.Join(names, ", ") + " FROM (VALUES " + p.tuples(len(rows), len(names)) + ") AS given)"
}

// runner runs pipelines.
type runner struct {
	run func(context.Context, *pipeline) error
	// unsure: an earlier attempt may have committed.
	unsure bool
}

// pipelined calls do, which may run pipelines that read and then one that writes, and calls it again from the beginning
// after a lost race, a broken connection or errGuard. It is [Store.transact] for writes that calls depend on.
func (s *Store) pipelined(ctx context.Context, what string, do func(runner) error) error {
	if s.tx != nil || !s.dialect.pipelines {
		return s.transact(ctx, what, func(q tx) error {
			run := q.run
			if s.dialect.pipelines { // in one message, a failed guard would abort the caller's transaction
				run = func(ctx context.Context, p *pipeline) error { return p.runOn(ctx, q) }
			}
			return do(runner{run, q.unsure})
		})
	}
	unsure := false
	return s.retry(ctx, what, func() (class, error) {
		err := do(runner{func(ctx context.Context, p *pipeline) error {
			err := s.send(ctx, p)
			unsure = unsure || p.writes && s.dialect.classify(err) == connectionLost
			return err
		}, unsure})
		return s.dialect.classify(err), err
	})
}

// runOn runs the statements one by one.
func (p *pipeline) runOn(ctx context.Context, q querier) error {
	for _, s := range p.statements {
		if err := s.runOn(ctx, q); err != nil {
			return err
		}
	}
	return nil
}

func (s statement) runOn(ctx context.Context, q querier) error {
	switch {
	case s.guard:
		held, err := count(ctx, q, s.plain(), s.args...)
		if err == nil && held != 1 {
			return errGuard
		}
		return err
	case s.each != nil:
		_, err := rows(ctx, q, func(r scanner) (struct{}, error) { return struct{}{}, s.each(r) }, s.plain(), s.args...)
		return err
	}
	n, err := affected(q.ExecContext(ctx, s.plain(), s.args...))
	if err == nil && s.rows != 0 && n != int64(s.rows) {
		return errGuard
	}
	return err
}

func (s statement) plain() string {
	if s.with == "" {
		return s.text
	}
	return "WITH " + s.with + " " + s.text
}

// checked makes the server fail the statement by a division by zero, because PostgreSQL and CockroachDB have no common assertion.
func (s statement) checked() string {
	switch {
	case s.guard:
		return "SELECT 1 / (" + s.plain() + ")"
	case s.rows != 0:
		with := "written AS (" + s.text + " RETURNING 1)"
		if s.with != "" {
			with = s.with + ", " + with
		}
		return fmt.Sprintf("WITH %s SELECT 1 / CASE WHEN COUNT(*) = %d THEN 1 ELSE 0 END FROM written", with, s.rows)
	}
	return s.plain()
}

// transactionMark begins a pipeline that writes, for readers of the server's log and for proxies that inject faults.
const transactionMark = "/* transaction */ "

// send runs a pipeline on PostgreSQL or CockroachDB.
func (s *Store) send(ctx context.Context, p *pipeline) error {
	if len(p.statements) == 0 {
		return nil
	}
	conn, err := s.write.Conn(ctx)
	if err != nil {
		return err
	}
	// CockroachDB ignores SET LOCAL without BEGIN, and would run a pipeline that only reads at SERIALIZABLE.
	if s.dialect.cockroach() || len(slices.Collect(p.messages())) > 1 {
		t := newRemoteSession(conn, readCommitted)
		defer t.close(ctx)
		return t.commit(ctx, p)
	}
	defer conn.Close()
	var batch pgx.Batch
	if p.writes {
		batch.Queue(transactionMark + "SET TRANSACTION ISOLATION LEVEL " + string(readCommitted))
	}
	for _, st := range p.statements {
		if q := batch.Queue(st.checked(), clean(st.args)...); st.each != nil {
			q.Query(st.read)
		}
	}
	err = conn.Raw(func(c any) error { return c.(*stdlib.Conn).Conn().SendBatch(ctx, &batch).Close() })
	if dividedByZero(err) {
		return errGuard
	}
	return err
}

func (s statement) read(r pgx.Rows) error {
	for r.Next() {
		if err := s.each(flagScanner{r}); err != nil {
			return err
		}
	}
	return r.Err()
}

// flagScanner reads 0 and 1 into a bool, as database/sql does.
type flagScanner struct{ pgx.Rows }

func (r flagScanner) Scan(dest ...any) error {
	for i, d := range dest {
		if b, ok := d.(*bool); ok {
			dest[i] = flagTo{b}
		}
	}
	return r.Rows.Scan(dest...)
}

type flagTo struct{ b *bool }

func (f flagTo) Scan(v any) error {
	*f.b = v != int64(0)
	return nil
}
