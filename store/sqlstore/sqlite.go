package sqlstore

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/pressly/goose/v3"
	"github.com/pressly/goose/v3/lock"
	"golang.org/x/sys/unix"
	"modernc.org/libc"
	"modernc.org/sqlite"
	sqlitelib "modernc.org/sqlite/lib"
)

// sqliteReaders is how many connections read at the same time.
const sqliteReaders = 4

// busyTimeout is how long a connection waits for a lock, in milliseconds.
const busyTimeout = "busy_timeout(5000)"

// Page cache per connection, in KiB. Any write invalidates a reader's, and the kernel caches the file anyway.
const (
	writerCache = "cache_size(-512)"
	readerCache = "cache_size(-128)"
)

// statementJournal is how many bytes of a statement's undo log stay in memory. With the default of 64 KiB, most inserts would create a
// temporary file, because they change a page of each index. It must be under 128 KiB: SQLite moves that memory to the file in one write,
// and reports a full disk for a larger one.
const statementJournal = 124 << 10

// SQLite takes this setting only before its first use in the process. If it refuses, the default stays.
func init() {
	tls := libc.NewTLS()
	defer tls.Close()
	args := libc.NewVaList(int32(statementJournal))
	defer libc.Xfree(tls, args)
	sqlitelib.Xsqlite3_config(tls, sqlitelib.SQLITE_CONFIG_STMTJRNL_SPILL, args)
}

// openSQLite opens a file, which it makes. Only one connection can write at a time:
// the pool of one makes writers wait in order and within their ctx, where SQLite's
// own lock would have them poll. The write-ahead log lets the others read meanwhile.
func (s *Store) openSQLite(ctx context.Context, path string) error {
	if err := touch(path); err != nil {
		return err
	}
	var err error
	if s.write, err = sqlitePool(path, 1, "journal_mode(WAL)", "synchronous(FULL)", "secure_delete(1)", writerCache); err != nil {
		return err
	}
	if s.read, err = sqlitePool(path, sqliteReaders, "query_only(1)", readerCache); err != nil {
		return err
	}
	s.useSQLite(func() (lock.Locker, error) { return &fileLocker{path: path + ".migrating"}, nil })
	ctx, cancel := context.WithTimeout(ctx, openTime)
	defer cancel()
	if err := s.answers(ctx); err != nil {
		s.Close()
		return err
	}
	return nil
}

// useSQLite completes a store that has its pools. locker guards the migrations.
func (s *Store) useSQLite(locker func() (lock.Locker, error)) {
	s.writes = newPreparedWrites(s.write)
	s.lookups = &lookups{DB: s.read, prepared: map[string]*sql.Stmt{}}
	s.dialect = dialect{name: "SQLite", classify: classifySQLite,
		manyRows: manyRows{parameters: 500, fewSizes: true, unnumbered: true}, // their cost grows with their square
		goose:    goose.DialectSQLite3, migrations: func(files fs.FS) fs.FS { return strict{files} },
		locker: locker, baseline: sqliteBaseline}
}

// touch creates the file and its folder with owner-only permissions, which SQLite's log files inherit.
func touch(path string) error {
	if unix.Access(path, unix.R_OK|unix.W_OK) == nil {
		return nil // closing a descriptor would release the locks of this process's other connections
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return fmt.Errorf("create the directory: %w", err)
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return fmt.Errorf("create the file: %w", err)
	}
	return f.Close()
}

// sqlitePool is a pool of connections to a file. Transactions take the write lock at
// their beginning: one that reads first and writes then could not be finished, were
// another to write between.
func sqlitePool(path string, connections int, pragmas ...string) (*sql.DB, error) {
	// A container may have no other writable directory. SQLite keeps one for the whole process, and skips it if it has gone.
	temporary := "temp_store_directory('" + strings.ReplaceAll(filepath.Dir(path), "'", "''") + "')"
	options := url.Values{"_txlock": {"immediate"}, "_pragma": append([]string{busyTimeout, "foreign_keys(1)", temporary}, pragmas...)}
	db, err := sql.Open("sqlite", "file:"+(&url.URL{Path: path}).EscapedPath()+"?"+options.Encode())
	if err != nil {
		return nil, err
	}
	db.SetMaxOpenConns(connections)
	db.SetMaxIdleConns(connections)
	return db, nil
}

func classifySQLite(err error) class {
	var e *sqlite.Error
	switch {
	case err == nil:
		return none
	case errors.Is(err, sql.ErrNoRows):
		return noRows
	case !errors.As(err, &e):
		return other
	}
	switch e.Code() {
	case sqlitelib.SQLITE_CONSTRAINT_UNIQUE, sqlitelib.SQLITE_CONSTRAINT_PRIMARYKEY:
		return uniqueViolation
	case sqlitelib.SQLITE_CONSTRAINT_FOREIGNKEY:
		return referenceViolation
	case sqlitelib.SQLITE_CONSTRAINT_CHECK, sqlitelib.SQLITE_CONSTRAINT_DATATYPE, sqlitelib.SQLITE_CONSTRAINT_NOTNULL:
		return valueRefused
	}
	switch e.Code() & 0xff { // the primary code, without the details
	case sqlitelib.SQLITE_BUSY, sqlitelib.SQLITE_LOCKED:
		return raceLost
	case sqlitelib.SQLITE_ERROR:
		if strings.Contains(e.Error(), "no such table") || strings.Contains(e.Error(), "no such column") {
			return tableMissing
		}
	}
	return other
}
