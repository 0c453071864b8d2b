package sqlstore

import (
	"context"
	"database/sql"
)

// repeating has SQLite read a statement once that comes many times in a row: that takes as long
// as to insert a row. Its transaction closes what it has prepared.
type repeating struct {
	*sql.Tx
	query string
	last  *sql.Stmt
}

func (r *repeating) ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error) {
	if query != r.query {
		prepared, err := r.PrepareContext(ctx, query)
		if err != nil {
			return nil, err
		}
		if r.last != nil {
			r.last.Close()
		}
		r.query, r.last = query, prepared
	}
	return r.last.ExecContext(ctx, args...)
}
