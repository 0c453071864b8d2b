package sqlstore

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/store/revision"
)

// revisedTable is a table whose changes are replayed.
type revisedTable struct {
	name, columns string
	key           string // the columns of the primary key; empty: id
	label         string // the column that operators know a row by; empty: the key
	// entity and owner, a column, make the note of a change. An empty entity needs none; an empty owner is the key.
	entity entity
	owner  string
	// object is the column whose value the rows have that are replayed together or not at all. Empty: the owner.
	object string
	// referenced rows are deleted last.
	referenced bool
	// unique is a column whose values rows can swap, and vacant an expression for a value that is free.
	unique, vacant string

	volatile, counters string // as in revision.Layout
	revocable          bool
}

// The rows of these tables are replayed without a merge.
const (
	trailTable = "trail_entry"
	// transcriptTable has only removed transcripts. Journals replay the others, before or after their removal.
	transcriptTable = "transcript"
)

// revisedTables are in the order of their foreign keys. A transaction that changes one must call [tx.watch] first, or be a draft.
var revisedTables = []*revisedTable{
	{name: "customer", columns: customerColumns, label: "name", entity: customers, unique: "name", vacant: "id"},
	{name: "tariff", columns: tariffColumns, label: "name", entity: tariffs},
	{name: "tariff_rate", columns: rateColumns, key: rateKeyColumns, label: "prefix", entity: rates, owner: "tariff_id", object: "prefix"},
	{name: "product", columns: productColumns, label: "name", entity: products, referenced: true},
	{name: "product_service", columns: serviceColumns, key: "product_id, service, prefix", label: "service", entity: products, owner: "product_id"},
	{name: "account", columns: accountColumns, label: "name", entity: accounts, unique: "name", vacant: "id", volatile: "balance, reserved, leased"},
	{name: "ledger_entry", columns: entryColumns, entity: accounts, owner: "account_id"}, // opening balances
	{name: "room_code", columns: "code_space, code, room_id, host", key: "code_space, code", label: "room_id", entity: rooms, owner: "room_id",
		referenced: true},
	{name: "room", columns: roomColumns, label: "name", entity: rooms, referenced: true, counters: "version, updated_at"},
	{name: roomOwners, columns: ownerColumns, key: "room_id", entity: rooms},
	{name: "application", columns: applicationColumns, label: "name", entity: applications, referenced: true},
	{name: "access_number", columns: numberColumns, label: "number", entity: accessNumbers, unique: "number", vacant: "id"},
	{name: "sip_user", columns: userColumns, key: "realm, username", label: "username", entity: sipUsers, owner: "username", object: "id",
		unique: "extension", vacant: "''"},
	{name: "call_group", columns: groupColumns, label: "name", entity: groups, unique: "extension", vacant: "''"},
	{name: "office", columns: officeColumns, key: "customer_id", entity: offices},
	{name: "call_link", columns: callLinkColumns, label: "name", entity: callLinks, revocable: true},
	{name: "contact", columns: contactColumns, label: "name", entity: contacts, owner: "customer_id", object: "id",
		unique: "name", vacant: "id"},
	{name: "blocked_caller", columns: blockedCallerColumns, label: "number", entity: blockedCallers, owner: "customer_id", object: "id",
		unique: "number", vacant: "id"},
	{name: recordingLinkTable, columns: recordingLinkColumns, revocable: true},
	{name: "call_rule", columns: ruleColumns, label: "position", entity: callRules},
	{name: "carrier", columns: carrierColumns, label: "name", entity: carriers, referenced: true},
	{name: "route", columns: routeColumns, label: "prefix", entity: carriers, owner: "carrier_id"},
	{name: "callback_phone", columns: callbackColumns, key: "number", entity: callbacks},
	{name: "customer_callback_phone", columns: callbackColumns, key: "number, customer_id", label: "number", entity: callbacks, owner: "number"},
	{name: "person", columns: personColumns, label: "name", volatile: "last_code"},
	{name: "api_token", columns: tokenColumns, label: "name", entity: apiTokens, revocable: true},
	{name: "customer_prompt", columns: promptColumns, label: "name", entity: prompts},
	{name: "prompt_sound", columns: soundColumns, key: "prompt_id, part", entity: prompts, owner: "prompt_id"},
	{name: "brand", columns: brandColumns, key: "customer_id", label: "name", entity: brands},
	{name: "brand_logo", columns: logoColumns, key: "customer_id", entity: brands},
	{name: "retention", columns: periodColumns, key: "customer_id"},
	{name: holdTable, columns: holdColumns},
	{name: "push_gateway", columns: pushGatewayColumns, entity: pushGateways},
	{name: "webhook", columns: webhookColumns},
	{name: "skipped_setup_step", columns: "step", key: "step"},
	{name: transcriptTable, columns: removedTranscriptColumns},
	{name: trailTable, columns: trailColumns},
}

// rateKeyColumns end with the one in which the rates of a list differ.
const rateKeyColumns = "tariff_id, service, begins_at, prefix"

// revised returns the table with a name; nil if there is none.
func revised[Name ~string](name Name) *revisedTable {
	if i := slices.IndexFunc(revisedTables, func(t *revisedTable) bool { return t.name == string(name) }); i >= 0 {
		return revisedTables[i]
	}
	return nil
}

// shape is a revisedTable with the columns of one revision, which an older release may have made.
type shape struct {
	*revisedTable
	revision.Layout
	keyColumns []string
}

func (t *revisedTable) shape(columns []string) shape {
	key := cmp.Or(t.key, "id")
	return shape{t, revision.Layout{Columns: columns, Volatile: columnNames(t.volatile), Counters: columnNames(t.counters),
		UniqueKey: key == "id", Revocable: t.revocable}, columnNames(key)}
}

func (t *revisedTable) currentShape() shape { return t.shape(columnNames(t.columns)) }

func (s shape) keyOf(r revision.Row) []any {
	key := make([]any, len(s.keyColumns))
	for i, column := range s.keyColumns {
		key[i] = r[slices.Index(s.Columns, column)]
	}
	return key
}

// address identifies the row with a key among those of all tables.
func (s shape) address(key []any) string {
	var b strings.Builder
	b.WriteString(s.name)
	for _, v := range key {
		b.WriteByte('/')
		fmt.Fprint(&b, v)
	}
	return b.String()
}

func (s shape) addressOf(r revision.Row) string { return s.address(s.keyOf(r)) }

// text returns a row's value in a column; by default in the first one of the key.
func (s shape) text(r revision.Row, column string) string {
	return fmt.Sprint(r[slices.Index(s.Columns, cmp.Or(column, s.keyColumns[0]))])
}

func (s shape) objectOf(r revision.Row) string {
	return cmp.Or(string(s.entity), s.name) + "/" + cmp.Or(s.text(r, cmp.Or(s.object, s.owner)), s.text(r, s.owner))
}

// read adds queries for the rows that have one of the tuples in some columns, and keeps them by their addresses.
func (s shape) read(p *pipeline, columns []string, tuples [][]any, suffix string, into map[string]revision.Row) {
	s.each(p, columns, tuples, suffix, func(address string, row revision.Row) { into[address] = row })
}

func (s shape) each(p *pipeline, columns []string, tuples [][]any, suffix string, found func(address string, row revision.Row)) {
	for condition, args := range p.matchingTuples(columns, tuples) {
		s.where(p, condition+suffix, args, found)
	}
}

// where adds a query for the rows that meet a condition.
func (s shape) where(p *pipeline, condition string, args []any, found func(address string, row revision.Row)) {
	p.query(func(r scanner) error {
		row := make(revision.Row, len(s.Columns))
		targets := make([]any, len(row))
		for i := range row {
			targets[i] = &row[i]
		}
		if err := r.Scan(targets...); err != nil {
			return err
		}
		found(s.addressOf(row), row)
		return nil
	}, "SELECT "+strings.Join(s.Columns, ", ")+" FROM "+s.name+" WHERE "+condition, args...)
}
