package sqlstore

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"iter"
	"reflect"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"
)

// isolation is the isolation level of a transaction. SQLite has one writer at a time, and ignores it.
type isolation string

const (
	serializable isolation = "SERIALIZABLE"
	// readCommitted waits for a row's other writer where serializable fails, so it makes progress on rows that calls
	// keep updating. The transaction must lock and check what it relies on.
	readCommitted isolation = "READ COMMITTED"
	// repeatableRead is for transactions that only read.
	repeatableRead isolation = "REPEATABLE READ"
)

// session is the connection of one transaction.
type session interface {
	querier
	// run runs a pipeline within the transaction.
	run(ctx context.Context, p *pipeline) error
	// precede runs a pipeline before the next statement, without a round trip of its own.
	precede(ctx context.Context, p *pipeline) error
	// transact runs body, and commits with the pipeline that it returns. It may do so several times.
	// committing is set if an error came from COMMIT, or from the writes sent with it.
	transact(ctx context.Context, body func() (last *pipeline, err error)) (committing bool, err error)
	// close rolls back what was not committed, and releases the connection.
	close(ctx context.Context)
}

func (s *Store) begin(ctx context.Context, level isolation) (session, error) {
	if !s.dialect.pipelines {
		t, err := s.writes.begin(ctx)
		return localSession{t.Tx, t}, err
	}
	conn, err := s.write.Conn(ctx)
	if level == serializable && s.dialect.cockroach() {
		return restartingSession{newRemoteSession(conn, level)}, err
	}
	return newRemoteSession(conn, level), err
}

// localSession is a transaction of SQLite.
type localSession struct {
	*sql.Tx
	prepared preparedTx // for pipelines
}

func (l localSession) run(ctx context.Context, p *pipeline) error {
	return p.runOn(ctx, texts{querier: l.prepared})
}

func (l localSession) precede(ctx context.Context, p *pipeline) error { return l.run(ctx, p) }

func (l localSession) transact(ctx context.Context, body func() (*pipeline, error)) (committing bool, err error) {
	last, err := body()
	if err != nil {
		return false, err
	}
	if err := l.run(ctx, last); err != nil {
		return true, err
	}
	return true, l.Commit()
}

func (l localSession) close(context.Context) { _ = l.Rollback() } // does nothing after a commit

// remoteSession is a transaction of PostgreSQL or CockroachDB. It sends BEGIN and COMMIT in one message with other
// statements, where database/sql would spend a round trip on each.
type remoteSession struct {
	*sql.Conn
	ahead []statement // go with the next message
}

func newRemoteSession(conn *sql.Conn, level isolation) *remoteSession {
	return &remoteSession{Conn: conn, ahead: []statement{{text: "BEGIN ISOLATION LEVEL " + string(level)}}}
}

// errAborted is the error of a commit after a failed statement, whose error was dropped.
var errAborted = errors.New("the transaction was aborted by an earlier error")

func (r *remoteSession) run(ctx context.Context, p *pipeline) error {
	for part := range p.messages() {
		if _, err := r.send(ctx, "", part); err != nil {
			return err
		}
	}
	return nil
}

func (r *remoteSession) precede(_ context.Context, p *pipeline) error {
	r.ahead = append(r.ahead, p.statements...)
	return nil
}

func (r *remoteSession) transact(ctx context.Context, body func() (*pipeline, error)) (committing bool, err error) {
	last, err := body()
	if err != nil {
		return false, err
	}
	return true, r.commit(ctx, last)
}

// commit runs a last pipeline, and commits.
func (r *remoteSession) commit(ctx context.Context, last *pipeline) error {
	if r.status() == 'E' {
		return errAborted
	}
	parts := slices.Collect(last.messages())
	var final []statement
	if n := len(parts); n > 0 {
		parts, final = parts[:n-1], parts[n-1]
	}
	for _, part := range parts {
		if _, err := r.send(ctx, "", part); err != nil {
			return err
		}
	}
	_, err := r.send(ctx, transactionMark, slices.Concat(final, []statement{{text: "commit"}}))
	return err
}

// rollbackTimeout bounds a rollback. After it the connection is closed, which rolls back too.
const rollbackTimeout = 2 * time.Second

func (r *remoteSession) close(ctx context.Context) {
	defer r.Close()
	if r.status() == 'I' {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, rollbackTimeout)
	defer cancel()
	if _, err := r.Conn.ExecContext(ctx, "rollback"); err != nil {
		_ = r.Raw(func(any) error { return driver.ErrBadConn }) // keeps it out of the pool
	}
}

// status is the server's transaction status: I for idle, T for in a transaction, E for failed. 0: no connection.
func (r *remoteSession) status() (status byte) {
	_ = r.Raw(func(c any) error {
		status = c.(*stdlib.Conn).Conn().PgConn().TxStatus()
		return nil
	})
	return status
}

// send sends statements as one message, behind those that are ahead. It returns how many rows the last changed.
func (r *remoteSession) send(ctx context.Context, comment string, statements []statement) (changed int64, err error) {
	statements, r.ahead = slices.Concat(r.ahead, statements), nil
	var batch pgx.Batch
	for _, st := range statements {
		batch.Queue(comment+st.checked(), clean(st.args)...).Query(func(rows pgx.Rows) (err error) {
			if st.each != nil {
				err = st.read(rows)
			}
			rows.Close()
			changed = rows.CommandTag().RowsAffected()
			return err
		})
		comment = ""
	}
	err = r.Raw(func(c any) error { return c.(*stdlib.Conn).Conn().SendBatch(ctx, &batch).Close() })
	if dividedByZero(err) {
		err = errGuard
	}
	return changed, err
}

func (r *remoteSession) ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error) {
	if len(r.ahead) == 0 {
		return r.Conn.ExecContext(ctx, query, args...)
	}
	if len(args) > 0 {
		if _, mode := args[0].(pgx.QueryExecMode); mode {
			args = args[1:]
		}
	}
	n, err := r.send(ctx, "", []statement{{text: query, args: args}})
	return driver.RowsAffected(n), err
}

// QueryContext cannot take BEGIN along, because only database/sql can make sql.Rows. [queryRow] and [tx.run] can.
func (r *remoteSession) QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error) {
	if len(r.ahead) > 0 {
		if _, err := r.send(ctx, "", nil); err != nil {
			return nil, err
		}
	}
	return r.Conn.QueryContext(ctx, query, args...)
}

func (r *remoteSession) QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row {
	if len(r.ahead) > 0 {
		if _, err := r.send(ctx, "", nil); err != nil {
			// A sql.Row cannot be given an error. On a closed connection the query fails, and is tried again.
			_ = r.Raw(func(c any) error { return c.(*stdlib.Conn).Close() })
		}
	}
	return r.Conn.QueryRowContext(ctx, query, args...)
}

// maxMessage is the size at which a pipeline is split. CockroachDB refuses messages over 16 MiB
// (sql.conn.max_read_buffer_message_size), and quoting adds to the size.
const maxMessage = 6 << 20

// messages divides the statements into parts that fit into one message each.
func (p *pipeline) messages() iter.Seq[[]statement] {
	return func(yield func([]statement) bool) {
		from, size := 0, 0
		for i, st := range p.statements {
			n := len(st.with) + len(st.text)
			for _, a := range st.args {
				if v := reflect.ValueOf(a); v.Kind() == reflect.String {
					n += v.Len()
				}
				n += 8 // the digits of a number, or quotes
			}
			if size += n; size > maxMessage && i > from {
				if !yield(p.statements[from:i]) {
					return
				}
				from, size = i, n
			}
		}
		if from < len(p.statements) {
			yield(p.statements[from:])
		}
	}
}

// queryRow is QueryRowContext that can share a round trip with BEGIN.
func queryRow(ctx context.Context, q querier, query string, args ...any) scanner {
	if t, ok := q.(tx); ok {
		if r, ok := t.session.(*remoteSession); ok && len(r.ahead) > 0 {
			return firstRow{ctx, r, query, args}
		}
	}
	return q.QueryRowContext(ctx, query, args...)
}

// firstRow is the result of a statement with others ahead of it, such as BEGIN. They are sent when it is scanned.
type firstRow struct {
	ctx     context.Context
	session *remoteSession
	query   string
	args    []any
}

func (f firstRow) Scan(dest ...any) error {
	found := false
	_, err := f.session.send(f.ctx, "", []statement{{text: f.query, args: f.args, each: func(r scanner) error {
		if found {
			return nil
		}
		found = true
		return r.Scan(dest...)
	}}})
	if err == nil && !found {
		return sql.ErrNoRows
	}
	return err
}
