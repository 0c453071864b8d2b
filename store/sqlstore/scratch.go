package sqlstore

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/url"
	"strings"
)

// Scratch is a temporary database on the server of another one.
type Scratch struct {
	Name   string
	dsn    string
	server *Store
	own    *Store
	tables []string // in an order in which they can be emptied, once that has been done
}

// NewScratch creates and migrates one. It changes nothing in the database of the DSN. Call Drop, also after an error if the result is not nil.
func NewScratch(ctx context.Context, dsn string) (*Scratch, error) {
	u, err := url.Parse(dsn)
	if err != nil || u.Scheme != "postgresql" && u.Scheme != "postgres" { // Open would take it for a file, and create that
		return nil, errors.New("a scratch database needs the URL of a PostgreSQL or CockroachDB server: postgresql://USER@HOST:PORT/DATABASE")
	}
	server, err := Open(ctx, dsn)
	if err != nil {
		return nil, err
	}
	s := &Scratch{Name: "conclave_check_" + strings.ToLower(rand.Text()[:8]), server: server}
	query := u.Query()
	query.Del("dbname") // these would override the path
	query.Del("database")
	u.Path, u.RawQuery = "/"+s.Name, query.Encode()
	s.dsn = u.String()
	if _, err := server.write.ExecContext(ctx, "CREATE DATABASE "+s.Name); err != nil {
		return nil, errors.Join(fmt.Errorf("create a scratch database: %w; use a role with CREATEDB", err), server.Close())
	}
	if s.own, err = s.Open(ctx); err != nil {
		return s, fmt.Errorf("%w; connect without a pooler, and allow the role all databases", err)
	}
	name, err := find(ctx, s.own, "name the scratch database", scanValue[string], "SELECT CAST(current_database() AS TEXT)")
	if name != s.Name {
		return s, errors.Join(fmt.Errorf("the URL of the scratch database leads to %q; connect without a pooler", name), err)
	}
	if err := s.own.Migrate(ctx); err != nil {
		return s, err
	}
	s.tables, err = all(ctx, s.own, "list the tables", scanValue[string], `SELECT CAST(table_name AS TEXT) FROM information_schema.tables
		WHERE table_schema = current_schema() AND table_type = 'BASE TABLE' AND table_name NOT LIKE 'goose%' AND table_name <> 'database_identity'`)
	return s, err
}

// Open opens a store in it, as a node does.
func (s *Scratch) Open(ctx context.Context, options ...Option) (*Store, error) {
	return Open(ctx, s.dsn, options...)
}

// Empty deletes all rows. TRUNCATE would be a slow schema change on CockroachDB.
func (s *Scratch) Empty(ctx context.Context) error {
	var emptied []string
	for rest, deferred := s.tables, 0; len(rest) > 0; {
		table := rest[0]
		err := s.own.query(ctx, "empty the table "+table, func(q querier) error {
			_, err := q.ExecContext(ctx, "DELETE FROM "+table)
			return err
		})
		switch {
		case err == nil:
			rest, emptied, deferred = rest[1:], append(emptied, table), 0
		case s.own.dialect.classify(err) == referenceViolation && deferred < len(rest):
			rest, deferred = append(rest[1:len(rest):len(rest)], table), deferred+1
		default:
			return err
		}
	}
	s.tables = emptied
	return nil
}

// Drop drops it. The stores of Open must be closed.
func (s *Scratch) Drop(ctx context.Context) (err error) {
	if s.own != nil {
		err = s.own.Close()
	}
	if _, failed := s.server.write.ExecContext(ctx, "DROP DATABASE "+s.Name); failed != nil {
		err = fmt.Errorf("drop the scratch database: %w; run DROP DATABASE %s", failed, s.Name)
	}
	return errors.Join(err, s.server.Close())
}
