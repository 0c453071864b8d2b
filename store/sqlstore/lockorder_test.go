package sqlstore

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/storetest"
)

// lockOrder has the tables whose rows several nodes write.
var lockOrder = []string{"node_run", "room_epoch", "conference", "participant", "account", "lease"}

var locking = regexp.MustCompile(`(?s)(?:UPDATE|INSERT INTO|DELETE FROM) (\w+)|^SELECT 1 FROM (\w+) .* FOR NO KEY UPDATE$`)

// lockWatcher follows the statements of a store's connections.
type lockWatcher struct {
	report func(string, ...any)
	mu     sync.Mutex
	held   map[*pgx.Conn][]string
}

func (w *lockWatcher) note(c *pgx.Conn, statements ...string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if c.PgConn().TxStatus() == 'I' {
		w.held[c] = nil
	}
	for _, text := range statements {
		for _, m := range locking.FindAllStringSubmatch(text, -1) {
			table, held := m[1]+m[2], w.held[c]
			if !slices.Contains(lockOrder, table) || slices.Contains(held, table) {
				continue
			}
			for _, earlier := range held {
				if slices.Index(lockOrder, earlier) > slices.Index(lockOrder, table) {
					w.report("a transaction locks %s after %s: %.200s", table, earlier, text)
				}
			}
			w.held[c] = append(held, table)
		}
	}
}

func (w *lockWatcher) TraceQueryStart(ctx context.Context, c *pgx.Conn, d pgx.TraceQueryStartData) context.Context {
	w.note(c, d.SQL)
	return ctx
}

func (w *lockWatcher) TraceBatchStart(ctx context.Context, c *pgx.Conn, d pgx.TraceBatchStartData) context.Context {
	var statements []string
	for _, q := range d.Batch.QueuedQueries {
		statements = append(statements, q.SQL)
	}
	w.note(c, statements...)
	return ctx
}

func (*lockWatcher) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData)     {}
func (*lockWatcher) TraceBatchQuery(context.Context, *pgx.Conn, pgx.TraceBatchQueryData) {}
func (*lockWatcher) TraceBatchEnd(context.Context, *pgx.Conn, pgx.TraceBatchEndData)     {}

// TestPostgreSQL runs the suite of all operations, and checks that each of their transactions takes its locks in the same order.
func TestPostgreSQL(t *testing.T) {
	storetest.Run(t, func(t *testing.T) store.Store { return replaying(t, openWatched(t, t.Errorf)) })
}

func openWatched(t *testing.T, report func(string, ...any)) *Store {
	return openMigrated(t, onPostgreSQL.Copy(t), func(o *options) { o.tracer = &lockWatcher{report: report, held: map[*pgx.Conn][]string{}} })
}

func TestAWrongLockOrderIsNoticed(t *testing.T) {
	reports := 0
	s := openWatched(t, func(string, ...any) { reports++ })
	p := s.newPipeline()
	lockRows(p, "account", "id", []string{"a"})
	p.exec("UPDATE participant SET role = role")
	err := errors.Join(s.send(t.Context(), p), s.transact(t.Context(), "test", func(q tx) error {
		_, first := q.ExecContext(t.Context(), "DELETE FROM lease")
		_, second := q.ExecContext(t.Context(), "UPDATE conference SET epoch = epoch")
		return errors.Join(first, second)
	}))
	if err != nil || reports != 2 {
		t.Errorf("%d reports, %v", reports, err)
	}
}
