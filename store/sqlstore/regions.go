package sqlstore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/store"
)

// CockroachDB regions are an overlay on the common schema. Nothing here is sent to PostgreSQL.
//
// Call setup data is read everywhere and seldom changed, so its tables are GLOBAL, which every region reads locally. Call records are
// written where the call is: REGIONAL BY ROW, by CockroachDB's hidden column, which defaults to the connected node's region
// (gateway_region). So connections map sites to regions, and a new site needs no schema change. Money and epochs need one authority, and
// stay in the primary region, the default.
var (
	globalTables = []string{"customer", "tariff", "rate", "tariff_rate", "product", "product_service", "sip_user", "api_token", "call_rule", "room_code",
		"room", roomOwners, "application", "access_number", "carrier", "route", "callback_phone", "customer_callback_phone", "push_gateway",
		"person", "customer_prompt", "prompt_sound", "office", "call_group", "call_link", "recording_link", "brand", "brand_logo",
		"contact", "blocked_caller"}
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

// misplaced returns the tables whose locality in have is wrong.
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

func (s *Store) isCockroachDB(ctx context.Context) (is bool, err error) {
	if s.dialect.name != postgreSQL {
		return false, nil
	}
	version, err := find(ctx, s, "identify the database", scanValue[string], versionQuery)
	return strings.HasPrefix(version, "CockroachDB"), err
}

// hasRegion returns ErrInvalid, with the fix, unless the database is CockroachDB and has the region.
func (s *Store) hasRegion(ctx context.Context, region string) error {
	is, err := s.isCockroachDB(ctx)
	if err != nil {
		return err
	}
	if !is {
		return fmt.Errorf("%w: region %q: the database is not CockroachDB, and has no regions; leave the region out", store.ErrInvalid, region)
	}
	regions, err := all(ctx, s, "regions of the database", scanValue[string], regionsQuery)
	if err != nil {
		return err
	}
	if !slices.Contains(regions, region) {
		return fmt.Errorf("%w: region %q: the database has %q; add it (ALTER DATABASE ... ADD REGION; the first: PRIMARY REGION), or name another", store.ErrInvalid, region, regions)
	}
	return nil
}

// Localize sets the table localities of a multi-region CockroachDB database, and returns how many it changed. If the database lacks
// region, it changes nothing and returns store.ErrInvalid. It waits while the tables are rewritten, and resumes after an interruption.
// Call Migrate first.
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
	list, err := all(ctx, s, "localities of the tables", scanPair, localitiesQuery)
	have := map[string]string{}
	for _, t := range list {
		have[t[0]] = t[1]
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

// CheckRegion returns an error if the database lacks the node's configured region, or the node is connected to another, which then gets
// its rows. If the region exists, a Copier polls the nearest replica from then on.
func (s *Store) CheckRegion(ctx context.Context, region string) error {
	if err := s.hasRegion(ctx, region); err != nil {
		return err
	}
	s.nearby.Store(true)
	gateway, err := find(ctx, s, "query the region of the connection", scanValue[string], gatewayQuery)
	if err == nil && gateway != region {
		err = fmt.Errorf("%w: region %q: the connection goes to region %q; name a nearby CockroachDB node in the database URL",
			store.ErrInvalid, region, gateway)
	}
	return err
}
