package sqlstore

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/conclave-voice/conclave/store"
)

// draft implements [store.Draft]. It makes any number of changes in a few round trips, and holds no lock while it
// works them out.
//
// The caller's function runs in passes. A row that is not in memory counts as absent, and is noted. After the pass all
// noted rows are read together, and the function runs again from the beginning. The first pass that misses nothing has
// the true result. Its changes are written by one pipeline, which checks that the rows behind them are still the same.
//
// The parts that implement the rules of each table are in draft_*.go. The Store's own methods use them too.
//
// No field or method signature of Store names a draft. The compiler would build all its generic tables again in each package that
// has a Store, which takes seconds each time.
type draft struct {
	store *Store
	// The reads of tables that a draft does not change are the Store's, answered from memo.
	unchanged
	memo *memo

	*customerDraft
	*accountDraft
	*roomDraft
	*ownerDraft
	*numberDraft
	*userDraft
	*domainDraft
	*phoneBookDraft
	groupDraft
	codes    *codeDraft
	tariffs  *table[store.Tariff]
	products *table[store.Product]
	programs *table[store.Program]
	tables   []anyTable
	size     int // an estimate of the bytes that the tables hold

	// repeatable: the ids of what is created may be those of an earlier call, which then is not repeated.
	repeatable bool
	pass
}

type unchanged interface {
	store.NameLister
	TariffNamed(ctx context.Context, idOrName string) (store.Tariff, error)
	ProductNamed(ctx context.Context, idOrName string) (store.Product, error)
	ListCarriers(ctx context.Context, p store.Page) ([]store.Carrier, error)
	Application(ctx context.Context, s store.Scope, idOrName string) (store.Program, error)
	ListConferences(ctx context.Context, s store.Scope, room store.RoomID, ended bool, p store.Page) ([]store.Conference, error)
	CodeSpaces(ctx context.Context, c store.CustomerID, space string) ([]string, error)
}

// pass is the state of one run of the caller's function, besides its changes to rows.
type pass struct {
	audited []auditedChange
	notes   []note
	ledger  [][]any
	guesses []guess
	// referred are the ids of customers, accounts and tariffs that must not have been removed.
	referred map[entity][]string
	// namedRooms are the results of RoomsNamed, by scope and name.
	namedRooms map[key][]store.Room
	nameLists  int // calls of NamesOf

	writePerson func(store.People) error // may be nil

	// added counts the new contacts and blocked callers, by table and customer.
	added map[key]int
}

// auditedChange becomes an entry of the audit trail when the draft is saved.
type auditedChange struct {
	auditor       store.Auditor
	before, after any
}

func newDraft(s *Store) *draft {
	d := &draft{store: s, memo: &memo{results: map[string]any{}}}
	d.unchanged = &Store{dialect: s.dialect, logger: s.logger, memo: d.memo}
	d.customerDraft, d.accountDraft, d.roomDraft = newCustomerDraft(d), newAccountDraft(d), newRoomDraft(d)
	d.numberDraft, d.codes, d.ownerDraft = newNumberDraft(d), newCodeDraft(d), newOwnerDraft(d)
	d.userDraft = newUserDraft(d) // it indexes the numbers and accounts
	d.domainDraft = newDomainDraft(d)
	d.groupDraft = groupDraft{d}
	d.phoneBookDraft = newPhoneBookDraft(d)
	d.tariffs = newTable(d, tariffs, tariffColumns, scanTariff, "id", func(t store.Tariff) key { return keyOf(t.ID) })
	d.products = newTable(d, products, productColumns, scanProduct, "id", func(p store.Product) key { return keyOf(p.ID) })
	d.programs = newTable(d, applications, applicationColumns, scanApplication, "id", func(p store.Program) key { return keyOf(p.ID) })
	return d
}

func (s *Store) Draft(ctx context.Context, do func(ctx context.Context, d store.Draft) error) error {
	return drafted(ctx, s, "save changes", false, func(d *draft) error { return do(ctx, d) })
}

// draftOne makes one change through a draft.
func draftOne(ctx context.Context, s *Store, what string, do func(*draft) error) error {
	return drafted(ctx, s, what, true, do)
}

// draftResult is draftOne for an operation with a result.
func draftResult[T any](ctx context.Context, s *Store, what string, do func(*draft) (T, error)) (result T, err error) {
	err = draftOne(ctx, s, what, func(d *draft) (err error) {
		result, err = do(d)
		return err
	})
	return result, err
}

// maxViolations is how often a draft starts again because a constraint has refused it. The usual reason is a
// concurrent writer, whose row the next draft reads.
const maxViolations = 20

func drafted(ctx context.Context, s *Store, what string, repeatable bool, do func(*draft) error) error {
	var refused error
	violations := 0
	err := s.retry(ctx, what, func() (class, error) {
		d := newDraft(s)
		d.repeatable = repeatable
		var err error
		if refused, err = d.evaluate(ctx, do); err != nil {
			return other, err
		}
		if err := d.countGuesses(ctx); err != nil {
			refused = err
		}
		if refused != nil {
			return none, nil
		}
		err = d.save(ctx)
		c := s.dialect.classify(err)
		if c == uniqueViolation || c == referenceViolation {
			violations++
		}
		stale := errors.Is(err, errGuard) || (c == uniqueViolation || c == referenceViolation) && violations < maxViolations
		if s.tx == nil && (stale || c == raceLost) {
			return raceLost, err
		}
		return other, err
	})
	if err != nil {
		return err
	}
	return refused
}

// maxPasses ends a function that asks for other rows each time. Others need one pass for each lookup that depends on
// an earlier one.
const maxPasses = 100

// maxDraft bounds a draft's memory. A name is looked up in one spelling for each of its blanks, so that a small file could
// need gigabytes. keySize and rowSize are estimates.
const maxDraft, keySize, rowSize = 192 << 20, 64, 512

var errDraftSize = fmt.Errorf("%w request: it needs too many rows or names at once; divide it", store.ErrInvalid)

// evaluate runs do until it has had all the rows that it asks for. refused is its error then.
func (d *draft) evaluate(ctx context.Context, do func(*draft) error) (refused, err error) {
	for range maxPasses {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		d.pass = pass{referred: map[entity][]string{}, namedRooms: map[key][]store.Room{}, added: map[key]int{}}
		d.codes.rewind()
		for _, t := range d.tables {
			t.reset()
		}
		refused = do(d)
		if d.size > maxDraft {
			return nil, errDraftSize
		}
		if d.complete() {
			return refused, nil
		}
		if err := d.load(ctx); err != nil {
			return nil, err
		}
	}
	return nil, fmt.Errorf("still missing rows after %d passes", maxPasses)
}

// complete reports whether the pass has had all the rows that it has asked for so far.
func (d *draft) complete() bool {
	return len(d.memo.missed) == 0 && !slices.ContainsFunc(d.tables, anyTable.incomplete)
}

// load reads what the last pass has missed.
func (d *draft) load(ctx context.Context) error {
	err := d.store.readAll(ctx, "read", func(p *pipeline) {
		d.memo.fetch(p)
		for _, t := range d.tables {
			t.fetch(p)
		}
	})
	d.memo.missed = nil
	for _, t := range d.tables {
		t.fetched()
	}
	return err
}

// record notes a change for the audit trail and for replicas. before is nil for a creation, after for a removal.
func (d *draft) record(ctx context.Context, before, after any, e entity, names ...string) {
	if auditor := store.AuditorOf(ctx); auditor != nil {
		d.audited = append(d.audited, auditedChange{auditor, before, after})
	}
	for _, name := range names {
		d.notes = append(d.notes, note{entity: e, name: name})
	}
}

// refer notes that a change needs a customer, account or tariff that has not been removed.
func refer[ID ~string](d *draft, e entity, id ID) {
	if id != "" {
		d.referred[e] = append(d.referred[e], string(id))
	}
}

func (d *draft) Names(_ context.Context, ids []string) (map[string]string, error) {
	names := map[string]string{}
	for _, id := range ids {
		// Memory first: ids are unique across tables, so one that is there needs no query.
		for _, ask := range []bool{false, true} {
			if nameIn(d.customers, id, ask, names, func(c store.Customer) string { return c.Name }) ||
				nameIn(d.accounts, id, ask, names, func(a store.Account) string { return a.Name }) ||
				nameIn(d.tariffs, id, ask, names, func(t store.Tariff) string { return t.Name }) ||
				nameIn(d.products, id, ask, names, func(p store.Product) string { return p.Name }) ||
				nameIn(d.rooms, id, ask, names, func(r store.Room) string { return r.Name }) ||
				nameIn(d.programs, id, ask, names, func(p store.Program) string { return p.Name }) {
				break
			}
		}
	}
	return names, nil
}

func nameIn[T any](t *table[T], id string, ask bool, names map[string]string, name func(T) string) bool {
	if ask {
		t.primary.want(key{id})
	}
	row := t.current(key{id})
	if row != nil {
		names[id] = name(*row)
	}
	return row != nil
}

// failed adds what was being done to an error.
func failed(err error, what string, args ...any) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", fmt.Sprintf(what, args...), err)
}

// visible reports whether a scope may see a customer's objects.
func visible(sc store.Scope, owner store.CustomerID) bool {
	return sc.Covers(owner, "")
}
