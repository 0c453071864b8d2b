package sqlstore

import (
	"context"
	"strings"
	"time"
)

// Server describes the database server.
type Server struct {
	Version   string        // such as "PostgreSQL 15.4"
	RoundTrip time.Duration // of a query on an open connection
	// Admission is how long a transaction takes that reads the tables of an admission, in as many statements. It can be several
	// round trips on CockroachDB, where the member that answers goes to the primary region for each. 0: there are no tables.
	Admission time.Duration
	// Ahead is its clock's offset from the local one, negative if behind, accurate to half the round trip.
	Ahead time.Duration
}

// clockQuery gives µs since 1970.
const clockQuery = "SELECT CAST(EXTRACT(EPOCH FROM clock_timestamp()) * 1000000 AS BIGINT)"

// Server queries the database's version, latency and clock. For the embedded SQLite it returns only a name.
func (s *Store) Server(ctx context.Context) (about Server, err error) {
	if s.dialect.name != postgreSQL {
		return Server{Version: s.dialect.name}, nil
	}
	err = s.query(ctx, "identify the database server", func(q querier) error {
		if err := q.QueryRowContext(ctx, versionQuery).Scan(&about.Version); err != nil {
			return err
		}
		about.RoundTrip = time.Hour
		for range 5 { // the fastest response gives the best offset
			var at int64
			asked := time.Now()
			if err := q.QueryRowContext(ctx, clockQuery).Scan(&at); err != nil {
				return err
			}
			if took := time.Since(asked); took < about.RoundTrip {
				about.RoundTrip, about.Ahead = took, time.UnixMicro(at).Sub(asked.Add(took/2))
			}
		}
		return nil
	})
	if err == nil {
		about.Admission = s.timeAdmission(ctx)
	}
	about.Version, _, _ = strings.Cut(about.Version, " (") // drop the compiler details
	return about, err
}

// timeAdmission returns the shortest of a few attempts, or 0 if they fail.
func (s *Store) timeAdmission(ctx context.Context) (shortest time.Duration) {
	p := s.newPipeline()
	tables := []string{"room_epoch", "conference", "participant", "account"}
	for i := range admissionStatements {
		p.query(func(scanner) error { return nil }, "SELECT 1 FROM "+tables[i%len(tables)]+" LIMIT 1")
	}
	for range 3 {
		began := time.Now()
		if s.send(ctx, p) != nil {
			return 0
		}
		if took := time.Since(began); shortest == 0 || took < shortest {
			shortest = took
		}
	}
	return shortest
}

// Probe reads from the accounts, where funds are decided, in one round trip. It reports whether readers wait for uncommitted writes there,
// as on CockroachDB. The embedded SQLite is not queried.
func (s *Store) Probe(ctx context.Context) (blocks bool, err error) {
	if s.dialect.name != postgreSQL {
		return false, nil
	}
	version, err := find(ctx, s, "probe the database", scanValue[string],
		versionQuery+" WHERE (SELECT COUNT(*) FROM (SELECT 1 FROM account LIMIT 1) AS one) >= 0")
	return strings.HasPrefix(version, "CockroachDB"), err
}
