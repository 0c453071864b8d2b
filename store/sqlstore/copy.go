package sqlstore

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store/revision"
)

// Copier replicates the data for call setup from one store to another: customers, tariffs, accounts, users, rooms with their codes,
// applications, numbers, rules, tokens, carriers and callback phones. Each refresh reads one snapshot and applies it atomically, so no
// code ever leads to a room that the replica lacks. Use it from one goroutine.
//
// # How changes are found
//
// Writers note each change in the table change, in the same transaction, with their own clock's time. Each refresh rereads the last few
// minutes (overlap), to find notes with a late commit or a slow clock. Still later ones are found by counting the notes periodically.
// Unnoted changes, manual or by an older release, are found only by All, which must therefore be repeated. Balances are not noted, because
// every stay changes them; Balances finds them by stays and ledgers.
type Copier struct {
	// Confirm, if set, is called once a read's connection is open. An error leaves the replica unchanged.
	Confirm func(context.Context) error

	from, to *Store
	overlap  time.Duration
	silence  time.Duration
	// progressEvery is the interval of progress logs during a full copy.
	progressEvery time.Duration
	applied       map[string]int64 // applied change log entries, with their times
	paying        []string         // accounts that had open stays when their balances were copied
	followed      []note           // by the last call of Changes
	grants        []revision.Grant
	census        census
	edits         uint64
}

// Edits returns how many of the source's edits ([Store.Edits]) the replica has.
func (c *Copier) Edits() uint64 { return c.edits }

// NewCopier returns a copier to a migrated SQLite store with no other writer. silence is the idle timeout of reads from the source.
func NewCopier(from, to *Store, overlap, silence time.Duration) *Copier {
	return &Copier{from: from, to: to, overlap: overlap, silence: silence, progressEvery: progressEvery, applied: map[string]int64{}}
}

// ErrTooMany means that All is needed, because too much has changed or changes were missed.
var ErrTooMany = errors.New("too many changes for an incremental refresh")

// maxChanges bounds an incremental refresh.
const maxChanges = 2000

// copiedAtOnce is how many parameters a statement of a copier has at most.
const copiedAtOnce = 500

// part is a table of the replica. A change of the entity replaces the rows whose first key column has the changed name, and whose other
// key columns match the change's details, if any.
type part struct {
	entity  entity
	table   string
	columns string
	key     []string
}

var parts = []part{
	{customers, "customer", customerColumns, []string{"id"}},
	{tariffs, "tariff", tariffColumns, []string{"id"}},
	{rates, "tariff_rate", rateColumns, []string{"tariff_id", "service", "prefix"}},
	{products, "product", productColumns, []string{"id"}},
	{products, "product_service", serviceColumns, []string{"product_id"}},
	{accounts, "account", accountColumns, []string{"id"}},
	{sipUsers, "sip_user", userColumns, []string{"username"}},
	{rooms, "room", roomColumns, []string{"id"}},
	{rooms, "room_code", "code_space, code, room_id, host", []string{"room_id"}},
	{rooms, roomOwners, ownerColumns, []string{"room_id"}},
	{applications, "application", applicationColumns, []string{"id"}},
	{accessNumbers, "access_number", numberColumns, []string{"id"}},
	{offices, "office", officeColumns, []string{"customer_id"}},
	{groups, "call_group", groupColumns, []string{"id"}},
	{callLinks, "call_link", callLinkColumns, []string{"id"}},
	{contacts, "contact", contactColumns, []string{"customer_id"}},
	{blockedCallers, "blocked_caller", blockedCallerColumns, []string{"customer_id"}},
	{callRules, "call_rule", ruleColumns, []string{"id"}},
	{apiTokens, "api_token", tokenColumns, []string{"id"}},
	{carriers, "carrier", carrierColumns, []string{"id"}},
	{carriers, "route", routeColumns, []string{"carrier_id"}},
	{callbacks, "callback_phone", callbackColumns, []string{"number"}},
	{callbacks, "customer_callback_phone", callbackColumns, []string{"number"}},
	{pushGateways, "push_gateway", pushGatewayColumns, []string{"id"}},
	{prompts, "customer_prompt", promptColumns, []string{"id"}},
	{brands, "brand", brandColumns, []string{"customer_id"}},
}

// The keys of the table copy_state.
const (
	stateChanges  = "changes"  // the replica has all changes logged until then
	stateAll      = "all"      // the last time everything was copied
	stateBalances = "balances" // balances are as they were then
)

// CopyTimes has the replica's refresh times, by the local clock. Zero means never.
type CopyTimes struct{ Changes, All, Balances time.Time }

// Times returns the replica's refresh times.
func (c *Copier) Times(ctx context.Context) (t CopyTimes, err error) {
	states := map[string]*time.Time{stateChanges: &t.Changes, stateAll: &t.All, stateBalances: &t.Balances}
	list, err := all(ctx, c.to, "age of the replica", func(r scanner) (s struct {
		what string
		at   time.Time
	}, err error) {
		err = r.Scan(&s.what, instant{&s.at})
		return s, err
	}, "SELECT what, at FROM copy_state")
	for _, s := range list {
		if at := states[s.what]; at != nil {
			*at = s.at
		}
	}
	return t, err
}

// All runs a full refresh.
func (c *Copier) All(ctx context.Context, now time.Time) error {
	noted := map[string]int64{}
	var paying []string
	edits, counted := c.from.Edits(), newCensus(now)
	const what = "full refresh of the replica"
	if err := c.from.awaitPast(ctx); err != nil {
		return c.from.wrap(what, err)
	}
	err := c.transfer(ctx, what, true, func(ctx context.Context, from, to querier) error {
		// The read below includes all changes noted so far.
		list, err := notes(ctx, from, now.Add(-c.overlap), -1)
		if err != nil {
			return err
		}
		if counted.notes, err = counted.count(ctx, from); err != nil {
			return err
		}
		clear(noted)
		for _, n := range list {
			noted[n.id] = n.at
		}
		if paying, err = rows(ctx, from, scanValue[string], payingQuery); err != nil {
			return err
		}
		compareGrants, err := c.watchGrants(ctx, to, list)
		if err != nil {
			return err
		}
		copied, told := 0, time.Now()
		for i, p := range parts {
			if _, err := to.ExecContext(ctx, "DELETE FROM "+p.table); err != nil {
				return err
			}
			count := func() {
				copied++
				if time.Since(told) >= c.progressEvery {
					told = time.Now()
					c.from.logger.Info("copying the database to this node's replica", "table", p.table, "number", i+1, "of", len(parts), "rows", copied)
				}
			}
			if err := p.insert(ctx, from, progressQuerier{to, count}, "", nil); err != nil {
				return err
			}
		}
		if err := compareGrants(); err != nil {
			return err
		}
		if err := copySounds(ctx, from, to); err != nil {
			return err
		}
		if err := copyLogos(ctx, from, to); err != nil {
			return err
		}
		if err := copySpending(ctx, from, to); err != nil {
			return err
		}
		return stamp(ctx, to, now, stateChanges, stateAll, stateBalances)
	})
	if err == nil {
		c.applied, c.paying, c.edits, c.census = noted, paying, edits, counted
	}
	return err
}

// insert copies rows as they are read, so that a large table is never in memory.
func (p part) insert(ctx context.Context, from, to querier, where string, args []any) error {
	r, err := from.QueryContext(ctx, "SELECT "+p.columns+" FROM "+p.table+where, args...)
	if err != nil {
		return err
	}
	defer r.Close()
	values := make([]any, strings.Count(p.columns, ",")+1)
	statement := "INSERT INTO " + p.table + " (" + p.columns + ") VALUES (" + placeholders(len(values)) + ")"
	targets := make([]any, len(values))
	for i := range values {
		targets[i] = &values[i]
	}
	for r.Next() {
		if err := r.Scan(targets...); err != nil {
			return err
		}
		if _, err := to.ExecContext(ctx, statement, values...); err != nil {
			return fmt.Errorf("copy a row of %s: %w", p.table, err)
		}
	}
	return r.Err()
}

func stamp(ctx context.Context, to querier, now time.Time, what ...string) error {
	for _, w := range what {
		if _, err := insert(ctx, to, "copy_state", "what, at", "ON CONFLICT (what) DO UPDATE SET at = excluded.at", w, micros(now)); err != nil {
			return err
		}
	}
	return nil
}

// transfer runs do with a snapshot of the source and a transaction of the replica. do must read with the given context, which ends when
// the source is silent for long.
func (c *Copier) transfer(ctx context.Context, what string, past bool, do func(ctx context.Context, from, to querier) error) error {
	ctx, heard, stop := unlessSilent(ctx, c.silence)
	defer stop()
	err := c.from.retry(ctx, what, func() (class, error) {
		err := c.from.snapshot(ctx, past, func(source querier) error {
			if c.Confirm != nil {
				if err := c.Confirm(ctx); err != nil {
					return unconfirmed{err}
				}
			}
			heard()
			return c.to.withoutReferences(ctx, func(to querier) error { return do(ctx, source, progressQuerier{to, heard}) })
		})
		if errors.As(err, new(unconfirmed)) {
			return other, err
		}
		return c.from.dialect.classify(err), err
	})
	if err != nil && ctx.Err() != nil {
		return fmt.Errorf("%w: %w", err, context.Cause(ctx))
	}
	return err
}

// unconfirmed is the error of [Copier.Confirm], which is not tried again at once.
type unconfirmed struct{ error }

func (u unconfirmed) Unwrap() error { return u.error }

// withoutReferences runs do in one transaction that checks no foreign keys and carries
// out none of their actions: the source has done so, and rows come in any order.
func (s *Store) withoutReferences(ctx context.Context, do func(querier) error) error {
	conn, err := s.write.Conn(ctx)
	if err != nil {
		return err
	}
	defer conn.Close()
	if _, err := conn.ExecContext(ctx, "PRAGMA foreign_keys = 0"); err != nil {
		return err
	}
	defer conn.ExecContext(context.WithoutCancel(ctx), "PRAGMA foreign_keys = 1")
	t, err := conn.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer t.Rollback()
	if err := do(&repeating{Tx: t}); err != nil {
		return err
	}
	return t.Commit()
}
