package sqlstore

import (
	"context"
	_ "embed"
)

// sqliteBaseline is the result of the migrations up to some version. SQLite parses its whole schema again after each
// ALTER TABLE, so the migrations themselves would be most of a new node's start.
//
//go:embed baseline.sql
var sqliteBaseline string

// createBaseline gives an empty SQLite file the baseline, and leaves any other database alone.
func (s *Store) createBaseline(ctx context.Context) error {
	if s.dialect.baseline == "" {
		return nil
	}
	locker, err := s.dialect.locker()
	if err != nil {
		return err
	}
	if err := locker.Lock(ctx, s.write); err != nil {
		return err
	}
	defer locker.Unlock(ctx, s.write)
	t, err := s.write.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer t.Rollback()
	if objects, err := count(ctx, t, "SELECT COUNT(*) FROM sqlite_schema"); err != nil || objects > 0 {
		return err
	}
	if _, err := t.ExecContext(ctx, s.dialect.baseline); err != nil {
		return err
	}
	return t.Commit()
}
