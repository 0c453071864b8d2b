package sqlstore

import (
	"context"
	"database/sql"
	"sync"
)

// lookups keeps SQLite's single-row queries prepared. Calls and commands make the same few all the
// time, and parsing one takes longer than running it. Closing the pool closes them.
type lookups struct {
	*sql.DB
	// exclusive is set for a Stage. It has one user, who repeats the queries of several rows too.
	exclusive bool
	mu        sync.Mutex
	prepared  map[string]*sql.Stmt
}

// mostPrepared bounds how many statements are remembered.
const mostPrepared = 200

// reader runs statements outside transactions.
func (s *Store) reader() querier {
	if s.lookups != nil {
		return s.lookups
	}
	return s.read
}

func (l *lookups) QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row {
	if s := l.statement(ctx, query); s != nil {
		return s.QueryRowContext(ctx, args...)
	}
	return l.DB.QueryRowContext(ctx, query, args...)
}

func (l *lookups) QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error) {
	if l.exclusive {
		if s := l.statement(ctx, query); s != nil {
			return s.QueryContext(ctx, args...)
		}
	}
	return l.DB.QueryContext(ctx, query, args...)
}

// statement is nil for one that is not remembered.
func (l *lookups) statement(ctx context.Context, query string) *sql.Stmt {
	l.mu.Lock()
	known, taken := l.prepared[query]
	if taken || len(l.prepared) == mostPrepared {
		l.mu.Unlock()
		return known
	}
	l.prepared[query] = nil // others do without it meanwhile
	l.mu.Unlock()
	made, err := l.PrepareContext(ctx, query)
	l.mu.Lock()
	defer l.mu.Unlock()
	if err != nil {
		delete(l.prepared, query)
		return nil // whoever runs it hears why
	}
	l.prepared[query] = made
	return made
}
