package sqlstore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/store"
)

// Regions of CockroachDB. They are an overlay on the one schema: it is the same without
// them, and nothing here is ever said to PostgreSQL.
//
// What calls are decided by is read everywhere and changed seldom: GLOBAL tables, which
// every region reads without asking another. What tells of calls is written where the call
// is: REGIONAL BY ROW, by the hidden column that CockroachDB adds, whose default is the
// region of the database's node that is connected to (gateway_region). So the mapping of
// sites to regions is who connects where, and a site more needs no change of the tables.
// Money and epochs are one truth for all, and stay in the primary region, which is the
// default.
var (
	globalTables = []string{"customer", "tariff", "rate", "tariff_rate", "product", "product_service", "sip_user", "api_token", "call_rule", "room_code",
		"room", "application", "access_number", "carrier", "route", "callback_phone", "customer_callback_phone",
		"person", "customer_prompt", "prompt_sound", "office", "call_group", "call_link", "brand", "brand_logo"}
	regionalTables = []string{"node_run", "conference", "conference_event", "participant", "xdr", "call", "call_step", "recording", "recording_segment",
		"transcript", "transcript_line"}
)

const (
	localityGlobal  = "GLOBAL"
	localityByRow   = "REGIONAL BY ROW"
	localityDefault = "REGIONAL BY TABLE IN PRIMARY REGION"

	regionsQuery    = "SELECT region FROM [SHOW REGIONS FROM DATABASE]"
	localitiesQuery = "SELECT table_name, COALESCE(locality, '') FROM [SHOW TABLES]"
	gatewayQuery    = "SELECT gateway_region()"
	versionQuery    = "SELECT version()"
)

// misplaced returns the tables that do not have the locality they should, given those that they have.
func misplaced(have map[string]string) []string {
	return slices.DeleteFunc(slices.Concat(globalTables, regionalTables), func(table string) bool { return have[table] == localityOf(table) })
}

// localityOf is the locality that a table of globalTables or regionalTables should have.
func localityOf(table string) string {
	if slices.Contains(globalTables, table) {
		return localityGlobal
	}
	return localityByRow
}

// isCockroachDB says whether the server is one.
func (s *Store) isCockroachDB(ctx context.Context) (is bool, err error) {
	if s.dialect.name != postgreSQL {
		return false, nil
	}
	err = s.query(ctx, "identify the database", func(q querier) error {
		var version string
		err := q.QueryRowContext(ctx, versionQuery).Scan(&version)
		is = strings.HasPrefix(version, "CockroachDB")
		return err
	})
	return is, err
}

// hasRegion is nil if the database is CockroachDB and has the region; else ErrInvalid, which
// says what is wrong, and the fix.
func (s *Store) hasRegion(ctx context.Context, region string) error {
	is, err := s.isCockroachDB(ctx)
	if err != nil {
		return err
	}
	if !is {
		return fmt.Errorf("%w: region %q: the database is not CockroachDB, and has no regions; leave the region out", store.ErrInvalid, region)
	}
	regions, err := all(ctx, s, "regions of the database", func(r scanner) (name string, err error) {
		err = r.Scan(&name)
		return name, err
	}, regionsQuery)
	if err != nil {
		return err
	}
	if !slices.Contains(regions, region) {
		return fmt.Errorf("%w: region %q: the database has %q; add it (ALTER DATABASE ... ADD REGION; the first: PRIMARY REGION), or name another", store.ErrInvalid, region, regions)
	}
	return nil
}

// Localize gives the tables of a CockroachDB database with regions their localities, and
// returns how many it has changed: none when it is done already. region is one that the
// database must have. Where there are none nothing is changed, and the error is
// store.ErrInvalid. It takes as long as CockroachDB takes to write the tables anew, and
// goes on where it broke off. Call Migrate before.
func (s *Store) Localize(ctx context.Context, region string) (changed int, err error) {
	if s.tx != nil {
		return 0, errors.New("localize: not allowed within a transaction")
	}
	if err := s.hasRegion(ctx, region); err != nil {
		return 0, err
	}
	have, err := s.localities(ctx)
	if err != nil {
		return 0, err
	}
	return s.setLocalities(ctx, misplaced(have))
}

// Unlocalized returns the tables that should have a locality and still have the default, as those do that a migration
// has added. A locality that an operator has chosen is not reported. The database must have regions.
func (s *Store) Unlocalized(ctx context.Context) ([]string, error) {
	have, err := s.localities(ctx)
	return slices.DeleteFunc(misplaced(have), func(table string) bool { return have[table] != localityDefault }), err
}

// LocalizeNew is Localize for the tables of Unlocalized. It takes the migration lock, so one node does the work.
func (s *Store) LocalizeNew(ctx context.Context) (changed int, err error) {
	if tables, err := s.Unlocalized(ctx); err != nil || len(tables) == 0 {
		return 0, err
	}
	locker, err := s.dialect.locker()
	if err == nil {
		err = locker.Lock(ctx, s.write)
	}
	if err != nil {
		return 0, fmt.Errorf("take the migration lock: %w", err)
	}
	defer func() { err = errors.Join(err, locker.Unlock(ctx, s.write)) }() // its lease ends by itself if ctx is done
	tables, err := s.Unlocalized(ctx)
	if err != nil {
		return 0, err
	}
	return s.setLocalities(ctx, tables)
}

// localities maps each table of the database to its locality.
func (s *Store) localities(ctx context.Context) (map[string]string, error) {
	type table struct{ name, locality string }
	list, err := all(ctx, s, "localities of the tables", func(r scanner) (t table, err error) {
		err = r.Scan(&t.name, &t.locality)
		return t, err
	}, localitiesQuery)
	have := map[string]string{}
	for _, t := range list {
		have[t.name] = t.locality
	}
	return have, err
}

// setLocalities runs each statement outside of a transaction.
func (s *Store) setLocalities(ctx context.Context, tables []string) (changed int, err error) {
	locks := schemaLocks{store: s}
	for _, table := range tables {
		if err := locks.unlock(ctx, table); err != nil {
			return changed, err
		}
		statement := fmt.Sprintf("ALTER TABLE %s SET LOCALITY %s", table, localityOf(table))
		_, err := s.write.ExecContext(ctx, statement)
		if err = errors.Join(err, locks.restore(ctx)); err != nil {
			return changed, fmt.Errorf("%s: %w", statement, err)
		}
		s.logger.Info("setting the locality of a table", "statement", statement)
		changed++
	}
	return changed, nil
}

// CheckRegion tells what is wrong with the region that a node says it is in: that the
// database has none such, or that the node is connected to another, where its rows then
// are. nil: all is well. If the database has the region, a Copier looks for changes at the
// nearest replica from then on.
func (s *Store) CheckRegion(ctx context.Context, region string) error {
	if err := s.hasRegion(ctx, region); err != nil {
		return err
	}
	s.nearby.Store(true)
	var gateway string
	err := s.query(ctx, "query the region of the connection", func(q querier) error {
		return q.QueryRowContext(ctx, gatewayQuery).Scan(&gateway)
	})
	if err == nil && gateway != region {
		err = fmt.Errorf("%w: region %q: the connection goes to region %q; name a nearby CockroachDB node in the database URL",
			store.ErrInvalid, region, gateway)
	}
	return err
}
