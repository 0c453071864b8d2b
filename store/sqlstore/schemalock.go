package sqlstore

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// Since 26.1, CockroachDB creates tables with the storage parameter schema_locked. It lifts that lock by itself for
// many schema changes, but not for all, and not for SET LOCALITY.

// schemaLocks unlocks tables of CockroachDB, and locks them again. A table that a crash leaves unlocked works as
// before: the lock only speeds up changefeeds.
type schemaLocks struct {
	store    *Store
	unlocked []string
}

// isSchemaLocked reports whether a schema change was refused because of schema_locked.
func isSchemaLocked(err error) bool {
	var pg *pgconn.PgError
	return errors.As(err, &pg) && pg.Code == "57000" && strings.Contains(pg.Message, "locked")
}

func createStatementQuery(table string) string {
	return "SELECT create_statement FROM [SHOW CREATE TABLE " + pgx.Identifier{table}.Sanitize() + "]"
}

func (l *schemaLocks) set(ctx context.Context, table string, locked bool) error {
	statement := fmt.Sprintf("ALTER TABLE %s SET (schema_locked = %t)", pgx.Identifier{table}.Sanitize(), locked)
	if _, err := l.store.write.ExecContext(ctx, statement); err != nil {
		return fmt.Errorf("%s: %w", statement, err)
	}
	return nil
}

// unlock unlocks a table if it is locked.
func (l *schemaLocks) unlock(ctx context.Context, table string) error {
	definition, err := find(ctx, l.store, "definition of table "+table, scanValue[string], createStatementQuery(table))
	if err != nil || !strings.Contains(definition, "schema_locked = true") {
		return err
	}
	if err := l.set(ctx, table, false); err != nil {
		return err
	}
	l.unlocked = append(l.unlocked, table)
	return nil
}

// restore locks the tables that unlock has unlocked.
func (l *schemaLocks) restore(ctx context.Context) error {
	var errs []error
	for _, table := range l.unlocked {
		errs = append(errs, l.set(ctx, table, true))
	}
	l.unlocked = nil
	return errors.Join(errs...)
}

// despiteSchemaLocks runs change, which must be repeatable. Whenever a schema lock stops it, all tables are unlocked
// and it runs again: it may have created locked tables on its way.
func (s *Store) despiteSchemaLocks(ctx context.Context, change func() error) (err error) {
	locks := schemaLocks{store: s}
	defer func() { err = errors.Join(err, locks.restore(ctx)) }()
	for {
		refusal := change()
		if !isSchemaLocked(refusal) {
			return refusal
		}
		tables, err := s.localities(ctx)
		if err != nil {
			return errors.Join(refusal, err)
		}
		before := len(locks.unlocked)
		for table := range tables {
			if err := locks.unlock(ctx, table); err != nil {
				return errors.Join(refusal, err)
			}
		}
		if len(locks.unlocked) == before {
			return refusal
		}
	}
}
