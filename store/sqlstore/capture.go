package sqlstore

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/revision"
)

// Recorder is called before a transaction changes the configuration. The function that it returns gets the committed change.
type Recorder func() (keep func(context.Context, revision.Revision))

// capture makes the revision of one transaction. It costs no round trip: rows are read with the statement that follows
// [tx.watch], and again with COMMIT. A draft has them anyway.
type capture struct {
	recorder Recorder
	keep     func(context.Context, revision.Revision)
	header   revision.Header
	tables   map[*revisedTable]*images
	fields   rowFields
	trail    []store.TrailEntry
	// inherited: an earlier attempt may have committed. Its rows from before and its audit entries stand.
	inherited bool
	failed    error
}

// images are the captured rows of a table, by their addresses.
type images struct {
	shape
	selections    []selection
	before, after map[string]revision.Row
}

func newImages(t *revisedTable) *images {
	return &images{shape: t.currentShape(), before: map[string]revision.Row{}, after: map[string]revision.Row{}}
}

type selection struct {
	columns []string
	tuples  [][]any
}

// rowFields are changed fields by the addresses of their rows.
type rowFields map[string]revision.Fields

// maxFieldRows bounds what the database keeps of a revision. Beyond it, a replay sees conflicts only by the values.
const maxFieldRows = 1000

func (f rowFields) encode() string {
	if len(f) > maxFieldRows {
		return ""
	}
	text, _ := json.Marshal(f) // they are strings
	return string(text)
}

// newCapture returns nil if the store records no revisions.
func (s *Store) newCapture() *capture {
	if recorder := s.recorder.Load(); recorder != nil {
		return &capture{recorder: *recorder}
	}
	return nil
}

func (c *capture) of(t *revisedTable) *images {
	if c.keep == nil {
		c.keep, c.tables, c.fields = c.recorder(), map[*revisedTable]*images{}, rowFields{}
		c.header = revision.Header{ID: revision.ID(uuid.Must(uuid.NewV7()).String()), At: kept(fault.Clock().Now())}
	}
	if c.tables[t] == nil {
		c.tables[t] = newImages(t)
	}
	return c.tables[t]
}

// watch includes the rows with a value in a column in the transaction's revision. Call it before any of them is written.
func (t tx) watch(ctx context.Context, table entity, column string, value any) {
	t.watchAll(ctx, table, column, [][]any{{value}})
}

// watchAll is watch for the rows that have one of the tuples in some columns.
func (t tx) watchAll(ctx context.Context, table entity, columns string, tuples [][]any) {
	c := t.capture
	if c == nil || c.inherited || len(tuples) == 0 {
		return
	}
	rows, s := c.of(revised(table)), selection{columnNames(columns), tuples}
	for _, tuple := range tuples {
		clean(tuple)
		// The changed fields are not known before the commit, so the whole row counts. But a sign-in must not outrank a new password.
		if slices.Equal(s.columns, rows.keyColumns) && rows.volatile == "" && len(c.fields) <= maxFieldRows {
			c.fields[rows.address(tuple)] = revision.Fields{revision.Whole}
		}
	}
	rows.selections = append(rows.selections, s)
	p := &pipeline{manyRows: t.manyRows}
	rows.read(p, s.columns, s.tuples, "", rows.before)
	c.failed = cmp.Or(c.failed, t.session.precede(ctx, p))
}

// add includes a change that is known without reading.
func (c *capture) add(table entity, change revision.Change) {
	rows := c.of(revised(table))
	fields, address := rows.Changed(change), rows.addressOf(change.Row())
	if fields == nil {
		return
	}
	if change.Before != nil {
		rows.before[address] = change.Before
	}
	if change.After != nil {
		rows.after[address] = change.After
	}
	if (change.Before != nil || !rows.UniqueKey) && len(c.fields) <= maxFieldRows {
		c.fields[address] = fields
	}
}

// finish adds the last statements of the transaction, which read the rows again and number the revision.
func (c *capture) finish(p *pipeline) error {
	if c == nil || c.keep == nil {
		return nil
	}
	for _, rows := range c.tables {
		for _, s := range rows.selections {
			clear(rows.after)
			rows.read(p, s.columns, s.tuples, "", rows.after)
			if !slices.Equal(s.columns, rows.keyColumns) { // a row may have left the selection
				var keys [][]any
				for _, row := range rows.before {
					keys = append(keys, rows.keyOf(row))
				}
				rows.read(p, rows.keyColumns, keys, "", rows.after)
			}
		}
	}
	if !c.inherited {
		c.trail = p.trail
	}
	number := "(SELECT COALESCE(MAX(number), 0) + 1 FROM revision)"
	if p.remote { // reading the table would make all serializable writers conflict
		number = "nextval('revision_number')"
	}
	p.query(c.scanNumber, "INSERT INTO revision ("+revisionColumns+") VALUES ($1, "+number+`, $2, $3, $4, '', '')
		ON CONFLICT (id) DO UPDATE SET number = excluded.number RETURNING number`, c.header.ID, micros(c.header.At), stateMade, c.fields.encode())
	return c.failed
}

func (c *capture) scanNumber(r scanner) error { return r.Scan(&c.header.Number) }

// publish gives the revision of a committed transaction to the recorder.
func (c *capture) publish(ctx context.Context) error {
	if c == nil || c.keep == nil {
		return nil
	}
	var tables []revision.Table
	for _, t := range revisedTables {
		if rows := c.tables[t]; rows != nil {
			if changes := rows.changes(); len(changes) > 0 {
				tables = append(tables, revision.Table{Name: t.name, Columns: rows.Columns, Changes: changes})
			}
		}
	}
	if len(tables) == 0 {
		return nil
	}
	trail := revision.Table{Name: trailTable, Columns: columnNames(trailColumns)}
	for _, e := range c.trail {
		row, err := trailRow(e)
		if err != nil {
			return err
		}
		trail.Changes = append(trail.Changes, revision.Change{After: clean(row)})
	}
	c.describe(tables[0])
	c.header.Grants = len(revision.Grants(tables)) > 0
	packed, err := revision.Pack(append(tables, trail))
	if err == nil {
		c.keep(ctx, revision.Revision{Header: c.header, Rows: packed})
	}
	return err
}

func (c *capture) describe(first revision.Table) {
	h := &c.header
	if len(c.trail) == 0 {
		h.Operation, h.Object = "change", c.tables[revised(first.Name)].describe(first.Changes[0].Row())
		return
	}
	e := c.trail[0]
	h.Author, h.Operation, h.Object = e.By.Name, e.Operation, cmp.Or(e.Object.Name, e.Object.ID)
	if more := len(c.trail) - 1; more > 0 {
		h.Object += fmt.Sprintf(" and %d more", more)
	}
	var fields []string
	for _, f := range e.Fields {
		fields = append(fields, strings.TrimSpace(fmt.Sprintf("%s %.30s", f.Name, f.New))) // a secret has no value
	}
	h.Fields = fmt.Sprintf("%.200s", strings.Join(fields, ", "))
}

func (s shape) describe(r revision.Row) string {
	return fmt.Sprintf("%s %q", s.name, s.text(r, s.label))
}

func (rows *images) changes() (changes []revision.Change) {
	addresses := slices.AppendSeq(slices.Collect(maps.Keys(rows.before)), maps.Keys(rows.after))
	slices.Sort(addresses)
	for _, address := range slices.Compact(addresses) {
		if c := (revision.Change{Before: rows.before[address], After: rows.after[address]}); rows.Changed(c) != nil {
			changes = append(changes, c)
		}
	}
	return changes
}
