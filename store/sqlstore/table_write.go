package sqlstore

import (
	"fmt"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/store/revision"
)

// rowUpdate has the values of a row as it was read, and as it is to be.
type rowUpdate struct{ before, after []any }

// write adds the statements that insert and update the table's written rows.
func (t *table[T]) write(p *pipeline) {
	var added [][]any
	var locked []key
	var vacated []rowUpdate
	// The rows of one statement are updated in any order, so a row that takes a name follows the one that frees it in
	// a later batch.
	batches := [][]rowUpdate{nil}
	freedIn := map[string]int{}
	for _, id := range t.order {
		old, row := t.stored[id], t.written[id]
		if old == nil {
			if row != nil {
				added = append(added, t.values(*row))
			}
			continue
		}
		if t.vacate != nil && t.unique(*old) != "" && (row == nil || t.unique(*old) != t.unique(*row)) {
			free := t.vacate(*old)
			vacated, old = append(vacated, rowUpdate{clean(t.values(*old)), clean(t.values(free))}), &free
		}
		if row == nil {
			row = old // to be checked before remove deletes it
		}
		if t.unique != nil && t.vacate == nil && t.unique(*old) != t.unique(*row) {
			if freedIn[t.unique(*row)] == len(batches) {
				batches = append(batches, nil)
			}
			freedIn[t.unique(*old)] = len(batches)
		}
		last := &batches[len(batches)-1]
		locked, *last = append(locked, id), append(*last, rowUpdate{clean(t.values(*old)), clean(t.values(*row))})
	}
	// Updates lock rows that calls need, so they come last, unless a new row may take a name that one of them frees.
	if len(freedIn)+len(vacated) == 0 {
		p.insert(string(t.name), t.columns, "", added)
		added = nil
	}
	t.lock(p, locked)
	t.update(p, vacated)
	for _, batch := range batches {
		t.update(p, batch)
	}
	p.insert(string(t.name), t.columns, "", added)
}

// capture adds the written rows to a revision.
func (t *table[T]) capture(c *capture) {
	t.eachChange(func(change revision.Change) { c.add(t.name, change) })
}

// count adds the written rows to the changes of the customers' counts.
func (t *table[T]) count(c countChanges) {
	shape := revised(t.name).currentShape()
	t.eachChange(func(change revision.Change) { c.note(shape, change) })
}

func (t *table[T]) eachChange(do func(revision.Change)) {
	image := func(row *T) revision.Row {
		if row == nil {
			return nil
		}
		return clean(t.values(*row))
	}
	for _, id := range t.order {
		if change := (revision.Change{Before: image(t.stored[id]), After: image(t.written[id])}); change.Row() != nil {
			do(change)
		}
	}
}

// remove adds the statements that delete rows. It follows write, which locks and checks them.
func (t *table[T]) remove(p *pipeline) {
	deleted := slices.DeleteFunc(slices.Clone(t.order), func(id key) bool { return t.written[id] != nil || t.stored[id] == nil })
	for condition, args := range p.matching(t.primary.columns, deleted) {
		p.exec("DELETE FROM "+string(t.name)+" WHERE "+condition, args...)
	}
}

// lock locks rows in the order of their keys, as lockRows does.
func (t *table[T]) lock(p *pipeline, ids []key) {
	if !p.remote || len(ids) < 2 {
		return
	}
	order := strings.Join(t.primary.columns, ", ")
	for condition, args := range p.matching(t.primary.columns, ids) {
		p.exec(fmt.Sprintf("SELECT 1 FROM %s WHERE %s ORDER BY %s FOR NO KEY UPDATE", t.name, condition, order), args...)
	}
}

// update sets the columns that some row changes, and no others: an account's money is not the draft's to write. It ends
// the pipeline unless these columns, and the compared ones, still have the values that were read.
func (t *table[T]) update(p *pipeline, updates []rowUpdate) {
	columns := columnNames(t.columns)
	var set, conditions []string
	var given int
	rows := make([][]any, len(updates))
	// value adds a column to the table v.
	value := func(column int, of func(rowUpdate) []any) string {
		kind := "TEXT"
		for i, u := range updates {
			rows[i] = append(rows[i], of(u)[column])
			if isWhole(u.before[column]) || isWhole(u.after[column]) {
				kind = "BIGINT"
			}
		}
		given++
		return fmt.Sprintf("CAST(v.column%d AS %s)", given, kind)
	}
	before, after := func(u rowUpdate) []any { return u.before }, func(u rowUpdate) []any { return u.after }
	for i, column := range columns {
		differs := slices.ContainsFunc(updates, func(u rowUpdate) bool { return u.before[i] != u.after[i] })
		switch {
		case slices.Contains(t.primary.columns, column):
			conditions = append(conditions, column+" = "+value(i, before))
		case differs || t.compared == nil || slices.Contains(t.compared, column):
			conditions = append(conditions, column+" IS NOT DISTINCT FROM "+value(i, before))
		}
		if differs {
			set = append(set, column+" = "+value(i, after))
		}
	}
	if last := columns[len(columns)-1]; len(set) == 0 {
		set = []string{last + " = " + last}
	}
	text := fmt.Sprintf("UPDATE %s SET %s FROM v WHERE %s", t.name, strings.Join(set, ", "), strings.Join(conditions, " AND "))
	for part := range p.chunks(rows) {
		with := "v AS (VALUES " + p.tuples(len(part), given) + ")"
		p.add(statement{with: with, text: text, args: slices.Concat(part...), rows: len(part)})
	}
}

func isWhole(v any) bool {
	_, whole := v.(int64)
	return whole
}

func columnNames(columns string) []string {
	return strings.Fields(strings.ReplaceAll(columns, ",", " "))
}
