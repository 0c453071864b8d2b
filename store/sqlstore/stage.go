package sqlstore

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/pressly/goose/v3/lock"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/revision"
)

// Stage is a private copy of the configuration, in an SQLite database in memory. All methods of a Store work on it, with all their
// checks. [Stage.Commit] then writes the changed rows to the real database in one transaction.
//
// So any number of changes of any kind can be tried, or made together. Meanwhile the real database holds no lock, and its distance
// does not matter. Use a Stage from one goroutine, and close it.
type Stage struct {
	*Store
	// copied are the rows as they were read, by table and address.
	copied map[string]map[string]revision.Row
}

// Stage copies an excerpt of the configuration, as it is at one instant.
func (s *Store) Stage(ctx context.Context, e Excerpt) (*Stage, error) {
	copied, err := s.readExcerpt(ctx, e)
	if err != nil {
		return nil, err
	}
	stage := &Stage{Store: &Store{logger: s.logger, origin: s}, copied: copied}
	if err := stage.openInMemory(); err != nil {
		return nil, fmt.Errorf("open a database in memory: %w", err)
	}
	if err := stage.fill(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("copy the configuration: %w", err), stage.Close())
	}
	return stage, nil
}

// openInMemory opens a database that lives as long as its only connection.
func (s *Store) openInMemory() error {
	db, err := sql.Open("sqlite", "file::memory:?_pragma=foreign_keys(1)&_pragma=temp_store(memory)")
	if err != nil {
		return err
	}
	db.SetMaxOpenConns(1)
	s.write, s.read = db, db
	s.useSQLite(func() (lock.Locker, error) { return unshared{}, nil })
	s.lookups.exclusive = true
	return nil
}

// unshared is the migration lock of a database that no other process can open.
type unshared struct{}

func (unshared) Lock(context.Context, *sql.DB) error   { return nil }
func (unshared) Unlock(context.Context, *sql.DB) error { return nil }

// emptySchema returns the statements that create all tables. They take a fraction of the time of the migrations.
var emptySchema = sync.OnceValues(func() ([]string, error) {
	ctx, s := context.Background(), &Store{logger: hclog.NewNullLogger()}
	if err := s.openInMemory(); err != nil {
		return nil, err
	}
	defer s.Close()
	if err := s.migrate(ctx, progressEvery); err != nil {
		return nil, err
	}
	return all(ctx, s, "read the schema", scanValue[string], "SELECT sql FROM sqlite_schema WHERE name NOT LIKE 'sqlite%' ORDER BY rowid")
})

func (s *Stage) fill(ctx context.Context) error {
	schema, err := emptySchema()
	if err == nil {
		_, err = s.write.ExecContext(ctx, strings.Join(schema, ";\n"))
	}
	if err != nil {
		return err
	}
	return s.withoutReferences(ctx, func(q querier) error {
		p := s.newPipeline()
		for _, t := range excerptTables() {
			var rows [][]any
			for _, address := range slices.Sorted(maps.Keys(s.copied[t.name])) {
				rows = append(rows, s.copied[t.name][address])
			}
			p.insert(t.name, t.columns, "", rows)
		}
		return p.runOn(ctx, q)
	})
}

// RoomOwners returns the people who own rooms, by room. A removed room keeps its owner while it has recordings.
func (s *Stage) RoomOwners(ctx context.Context) (map[store.RoomID]store.PersonID, error) {
	pairs, err := all(ctx, s.Store, "list the owners of rooms", scanPair, "SELECT "+ownerColumns+" FROM "+roomOwners)
	owners := map[store.RoomID]store.PersonID{}
	for _, pair := range pairs {
		owners[store.RoomID(pair[0])] = store.PersonID(pair[1])
	}
	return owners, err
}

// RateFor also finds the rates in force, which a stage does not copy.
func (s *Stage) RateFor(ctx context.Context, a store.Account, service store.Service, number string, at time.Time) (store.Rate, error) {
	rate, err := s.Store.RateFor(ctx, a, service, number, at)
	if errors.Is(err, store.ErrNotFound) {
		return s.origin.RateFor(ctx, a, service, number, at)
	}
	return rate, err
}
