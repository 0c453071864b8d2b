package sqlstore

import (
	"io/fs"
	"sync/atomic"

	"github.com/pressly/goose/v3"
	"github.com/pressly/goose/v3/lock"
)

// dialect has the differences between databases.
type dialect struct {
	name string
	// unprepared, as the first argument, runs a statement without preparing it; nil: unsupported.
	unprepared any
	// pipelines: a [pipeline] can be sent as one message.
	pipelines bool
	manyRows  manyRows
	// postgres is set as soon as a connection has led to PostgreSQL itself; nil: SQLite.
	postgres *atomic.Bool
	// classify returns an error's class; none for nil.
	classify func(error) class

	// For migrations: goose's dialect, the files for this database, and the migration lock.
	goose      goose.Dialect
	migrations func(fs.FS) fs.FS
	locker     func() (lock.Locker, error)
	// baseline, unless it is empty, creates the schema of an empty database without the steps that led to it.
	baseline string
}

// cockroach reports whether the server is CockroachDB. It is also true before the first connection.
func (d dialect) cockroach() bool { return d.postgres != nil && !d.postgres.Load() }

// class is the category of a database error.
type class uint8

const (
	none class = iota
	// other: a retry is not known to help.
	other
	noRows
	// Constraints. The transaction has no effect.
	uniqueViolation
	referenceViolation
	valueRefused // a CHECK, a wrong type, a number out of range
	// tableMissing, or a column: not migrated.
	tableMissing
	// unlicensed: CockroachDB refuses the transaction because of its licence (licence.go).
	unlicensed
	// raceLost: serialization failure, deadlock, busy. The transaction has no
	// effect; the next attempt may succeed.
	raceLost
	// connectionLost during a statement. After COMMIT the outcome is unknown.
	connectionLost
)

// again reports whether a retry may succeed.
func (c class) again() bool { return c == raceLost || c == connectionLost }

// aborted reports whether the transaction certainly had no effect.
func (c class) aborted() bool {
	switch c {
	case uniqueViolation, referenceViolation, valueRefused, raceLost:
		return true
	}
	return false
}

// manyRows describes the form of multi-row statements.
type manyRows struct {
	parameters int  // maximum per statement
	fewSizes   bool // use few distinct row counts, because prepared statements are cached
	unnumbered bool // use "?": SQLite and its driver look numbered ones up linearly
}
