package sqlstore

import (
	"context"
	"database/sql"
	"hash/maphash"
	"slices"
	"sync"
)

// preparedWrites keeps the statements of SQLite's transactions prepared: parsing one takes longer than running it. Preparing needs
// the only connection, so a statement that comes a second time is prepared before the next transaction. Closing the pool closes them.
type preparedWrites struct {
	db *sql.DB

	mu       sync.Mutex
	prepared map[string]*sql.Stmt
	seen     map[uint64]bool // the hashes of those that came once, because their texts are long
	due      []string        // they came twice
}

var querySeed = maphash.MakeSeed()

func newPreparedWrites(db *sql.DB) *preparedWrites {
	return &preparedWrites{db: db, prepared: map[string]*sql.Stmt{}, seen: map[uint64]bool{}}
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
	queries, w.due = w.due, nil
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
	if s != nil || slices.Contains(w.due, query) {
		return s
	}
	hash := maphash.String(querySeed, query)
	if w.seen[hash] && len(w.due) < mostPrepared {
		delete(w.seen, hash)
		w.due = append(w.due, query)
		return nil
	}
	if len(w.seen) == mostPrepared {
		clear(w.seen)
	}
	w.seen[hash] = true
	return nil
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
