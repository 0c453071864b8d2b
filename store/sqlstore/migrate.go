package sqlstore

import (
	"context"
	"database/sql"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/pressly/goose/v3"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

//go:embed migrations/*.sql
var migrations embed.FS

// migrateFix is the fix for a schema that is missing.
const migrateFix = "a node migrates the database when it starts"

// Migrate upgrades the schema to this release's version. If that is current or newer it writes nothing, and needs no DDL privileges. It
// waits for concurrent migrations, and restarts an interrupted one.
func (s *Store) Migrate(ctx context.Context) error {
	if s.tx != nil {
		return errors.New("migrate: not allowed within a transaction")
	}
	missing, all, err := s.missing(ctx)
	if err == nil && len(missing) == 0 || err != nil && !errors.Is(err, store.ErrSchema) {
		return err
	}
	if err := s.migrate(ctx, progressEvery); err != nil {
		return fmt.Errorf("migrate %s: %w", s.dialect.name, err)
	}
	if len(missing) == all { // no older node has used this database
		if err := s.AccountKeys().Drop(ctx); err != nil {
			return err
		}
	}
	return s.CheckSchema(ctx)
}

func (s *Store) migrate(ctx context.Context, progressEvery time.Duration) error {
	if err := s.createBaseline(ctx); err != nil {
		return fmt.Errorf("create the tables: %w", err)
	}
	steps, err := s.steps()
	if err != nil {
		return err
	}
	told, stop := context.WithCancel(ctx)
	var teller sync.WaitGroup
	teller.Go(func() { s.logMigrationProgress(told, progressEvery) })
	err = s.despiteSchemaLocks(ctx, func() error {
		_, err := steps.Up(ctx)
		return err
	})
	stop()
	teller.Wait()
	return err
}

// progressEvery is the interval of progress logs for long operations.
const progressEvery = 5 * time.Second

// logMigrationProgress logs the current step, because a large table takes minutes and the node would seem to hang.
func (s *Store) logMigrationProgress(ctx context.Context, every time.Duration) {
	for range pacing.Ticks(ctx, pacing.Real, every) {
		if missing, all, err := s.missing(ctx); err == nil && len(missing) > 0 {
			s.logger.Info("migrating the database schema to this version; this may take minutes",
				"step", missing[0], "done", all-len(missing), "of", all)
		}
	}
}

// steps are the migrations, ready to be made.
func (s *Store) steps() (*goose.Provider, error) {
	files, err := fs.Sub(migrations, "migrations")
	if err != nil {
		return nil, err
	}
	locker, err := s.dialect.locker()
	if err != nil {
		return nil, err
	}
	return goose.NewProvider(s.dialect.goose, s.write, s.dialect.migrations(files),
		goose.WithAllowOutofOrder(true), goose.WithDisableGlobalRegistry(true), goose.WithLocker(locker), goose.WithSlog(silent()))
}

// CheckSchema returns store.ErrSchema, with the fix, unless the schema has everything that this release needs. A newer schema is accepted.
func (s *Store) CheckSchema(ctx context.Context) error {
	missing, all, err := s.missing(ctx)
	if err == nil && len(missing) > 0 {
		err = fmt.Errorf("check the schema: %w: it has %d of the %d migrations that this version needs; %s",
			store.ErrSchema, all-len(missing), all, migrateFix)
	}
	return err
}

// missing are the files of the migrations that the database has not had yet, and how many it
// needs in all.
func (s *Store) missing(ctx context.Context) (names []string, all int, err error) {
	files, err := migrations.ReadDir("migrations")
	if err != nil {
		return nil, 0, err
	}
	var versions []any
	for _, f := range files {
		version, err := goose.NumericComponent(f.Name())
		if err != nil {
			return nil, 0, err
		}
		versions = append(versions, version)
	}
	var have []int64
	err = s.query(ctx, "check the schema", func(q querier) error {
		have, err = rows(ctx, q, scanValue[int64],
			"SELECT DISTINCT version_id FROM goose_db_version WHERE version_id IN ("+placeholders(len(versions))+")", versions...)
		return err
	})
	for i, f := range files {
		if !slices.Contains(have, versions[i].(int64)) {
			names = append(names, f.Name())
		}
	}
	return names, len(files), err
}

// fileLocker lets one process migrate a SQLite file at a time. The lock is the
// operating system's, so that it ends with the process.
type fileLocker struct {
	path string
	file *os.File
}

// lockPoll is how often a lock that is held is tried again.
const lockPoll = 20 * time.Millisecond

// Lock waits until ctx is done.
func (l *fileLocker) Lock(ctx context.Context, _ *sql.DB) (err error) {
	if l.file, err = os.OpenFile(l.path, os.O_CREATE|os.O_RDWR, 0o600); err != nil {
		return err
	}
	for range pacing.Every(ctx, pacing.Real, lockPoll) {
		err := syscall.Flock(int(l.file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
		if err == nil {
			return nil
		}
		if !errors.Is(err, syscall.EWOULDBLOCK) && !errors.Is(err, syscall.EINTR) {
			l.file.Close()
			return fmt.Errorf("lock %s: %w", l.path, err)
		}
	}
	l.file.Close()
	return fmt.Errorf("wait for another process's migration (it holds %s): %w", l.path, ctx.Err())
}

// Unlock leaves the file: were it removed, two could hold locks on different files
// of one name.
func (l *fileLocker) Unlock(context.Context, *sql.DB) error { return l.file.Close() }

// silent keeps libraries quiet whose errors are returned anyway.
func silent() *slog.Logger { return slog.New(slog.DiscardHandler) }
