package sqlstore

import (
	"fmt"
	"slices"
	"strings"
)

// write adds the statements that insert and update the table's written rows.
func (t *table[T]) write(p *pipeline) {
	var added, before, after [][]any
	var locked []key
	renamed := false
	for _, id := range t.order {
		old, row := t.stored[id], t.written[id]
		switch {
		case old == nil && row != nil:
			added = append(added, t.values(*row))
		case old != nil:
			locked, before = append(locked, id), append(before, clean(t.values(*old)))
			if row != nil {
				after = append(after, t.values(*row))
				renamed = renamed || t.unique != nil && t.unique(*old) != t.unique(*row)
			}
		}
	}
	// Updates lock rows that calls need, so they come last, unless a new row may take a name that one of them frees.
	if !renamed {
		p.insert(string(t.name), t.columns, "", added)
	}
	if len(locked) > 0 {
		t.lock(p, locked)
		t.requireSame(p, before)
		// An upsert gives the parameters the types of their columns. The rows are locked, so it only updates.
		p.insert(string(t.name), t.columns, t.onConflict(), after)
	}
	if renamed {
		p.insert(string(t.name), t.columns, "", added)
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
	if !p.remote {
		return
	}
	for condition, args := range p.matching(t.primary.columns, ids) {
		p.exec(fmt.Sprintf("SELECT 1 FROM %s WHERE %s ORDER BY %s FOR NO KEY UPDATE", t.name, condition, strings.Join(t.primary.columns, ", ")), args...)
	}
}

// requireSame ends the pipeline unless the rows are as they were read. It compares text, which serves all types and NULL.
func (t *table[T]) requireSame(p *pipeline, rows [][]any) {
	var conditions []string
	texts := make([][]any, len(rows))
	for i, column := range columnNames(t.columns) {
		switch n := len(conditions) + 1; {
		case slices.Contains(t.primary.columns, column):
			conditions = append(conditions, fmt.Sprintf("t.%s = v.column%d", column, n))
		case t.compared == nil || t.compared(column):
			conditions = append(conditions, fmt.Sprintf("COALESCE(CAST(t.%s AS TEXT), '') = v.column%d", column, n))
		default:
			continue
		}
		for r, row := range rows {
			text := ""
			if row[i] != nil {
				text = fmt.Sprint(row[i])
			}
			texts[r] = append(texts[r], text)
		}
	}
	for part := range p.chunks(texts) {
		p.require(fmt.Sprintf("(SELECT COUNT(*) FROM (VALUES %s) AS v JOIN %s AS t ON %s) = %d",
			p.tuples(len(part), len(conditions)), t.name, strings.Join(conditions, " AND "), len(part)), slices.Concat(part...)...)
	}
}

// onConflict sets only the columns that some row changes. Setting a unique one takes a lock that blocks the foreign keys
// of calls, and an account's money is not the draft's to write.
func (t *table[T]) onConflict() string {
	columns := columnNames(t.columns)
	differs := make([]bool, len(columns))
	differs[len(columns)-1] = true // there must be one
	for id, row := range t.written {
		if old := t.stored[id]; old != nil && row != nil {
			was := clean(t.values(*old))
			for i, value := range clean(t.values(*row)) {
				differs[i] = differs[i] || value != was[i]
			}
		}
	}
	var set []string
	for i, column := range columns {
		if differs[i] {
			set = append(set, column+" = excluded."+column)
		}
	}
	return "ON CONFLICT (" + strings.Join(t.primary.columns, ", ") + ") DO UPDATE SET " + strings.Join(set, ", ")
}

func columnNames(columns string) []string {
	return strings.Fields(strings.ReplaceAll(columns, ",", " "))
}
