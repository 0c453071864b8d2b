package sqlstore

import (
	"context"
	"database/sql"
	"sync"
)

// preparedWrites keeps the statements of SQLite's transactions prepared: parsing one takes longer than running it. Preparing needs
// the only connection, so a statement that comes a second time is prepared before the next transaction. Closing the pool closes them.
type preparedWrites struct {
	db *sql.DB

	mu       sync.Mutex
	prepared map[string]*sql.Stmt
	seen     map[string]int // how often each of the others came
}

func newPreparedWrites(db *sql.DB) *preparedWrites {
	return &preparedWrites{db: db, prepared: map[string]*sql.Stmt{}, seen: map[string]int{}}
}

// begin starts a transaction that uses the prepared statements.
func (w *preparedWrites) begin(ctx context.Context) (preparedTx, error) {
	for _, query := range w.repeated() {
		if s, err := w.db.PrepareContext(ctx, query); err == nil { // otherwise the transaction that runs it gets the error
			w.keep(query, s)
		}
	}
	t, err := w.db.BeginTx(ctx, nil)
	return preparedTx{t, w}, err
}

// repeated takes the statements that are worth preparing.
func (w *preparedWrites) repeated() (queries []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for query, times := range w.seen {
		if times > 1 {
			queries = append(queries, query)
			delete(w.seen, query)
		}
	}
	return queries
}

// keep adds a statement, in place of an arbitrary one if there are enough. A transaction can still use one that is closed.
func (w *preparedWrites) keep(query string, s *sql.Stmt) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if old := w.prepared[query]; old != nil {
		old.Close()
	}
	w.prepared[query] = s
	for other, old := range w.prepared {
		if len(w.prepared) <= mostPrepared {
			break
		}
		old.Close()
		delete(w.prepared, other)
	}
}

// find returns nil for a statement that is not prepared, and counts it.
func (w *preparedWrites) find(query string) *sql.Stmt {
	w.mu.Lock()
	defer w.mu.Unlock()
	s := w.prepared[query]
	if s == nil {
		if len(w.seen) == mostPrepared {
			clear(w.seen)
		}
		w.seen[query]++
	}
	return s
}

// preparedTx is a transaction of preparedWrites.
type preparedTx struct {
	*sql.Tx
	writes *preparedWrites
}

func (t preparedTx) ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error) {
	if s := t.writes.find(query); s != nil {
		return t.StmtContext(ctx, s).ExecContext(ctx, args...)
	}
	return t.Tx.ExecContext(ctx, query, args...)
}

// QueryContext is for pipelines, which read all rows before the next statement: a prepared one cannot run twice at a time.
func (t preparedTx) QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error) {
	if s := t.writes.find(query); s != nil {
		return t.StmtContext(ctx, s).QueryContext(ctx, args...)
	}
	return t.Tx.QueryContext(ctx, query, args...)
}
