package sqlstore

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"
)

// key is the value of an index of one or two columns.
type key [2]string

func keyOf[S ~string](value S) key { return key{string(value)} }

func compareKeys(a, b key) int { return cmp.Or(cmp.Compare(a[0], b[0]), cmp.Compare(a[1], b[1])) }

// table has the rows of one table that a draft has read, and its changes to them.
type table[T any] struct {
	name    entity
	columns string
	extra   string // further expressions that scan reads, each behind a comma
	scan    func(scanner) (T, error)
	size    *int // of the draft
	primary *index[T]
	indexes []*index[T]

	// For tables that are written (table_write.go):
	values func(T) []any // of columns
	// compared are the columns that must still have the values that were read, besides those that change; nil: all.
	compared []string
	// unique is a value that no two rows may have besides their key; nil: there is none.
	unique func(T) string
	// vacate returns a row without its unique value, if rows may lack one. Rows of such a table can swap their values.
	vacate func(T) T

	stored  map[key]*T // as they were read
	written map[key]*T // in this pass; nil: deleted
	order   []key      // of written
}

// anyTable is the interface common to a draft's tables.
type anyTable interface {
	reset()
	incomplete() bool
	fetch(*pipeline)
	fetched()
	capture(*capture)
}

// newTable adds a table to a draft. keyColumns are those of its primary key, with ", " between them.
func newTable[T any](d *draft, name entity, columns string, scan func(scanner) (T, error), keyColumns string, of func(T) key) *table[T] {
	t := &table[T]{name: name, columns: columns, scan: scan, size: &d.size, stored: map[key]*T{}, written: map[key]*T{}}
	t.primary = t.index(keyColumns, "", of)
	d.tables = append(d.tables, t)
	return t
}

// index finds the rows of a table by other columns.
type index[T any] struct {
	table   *table[T]
	columns []string
	filter  string      // a condition that its rows meet; empty: none
	of      func(T) key // the zero key for a row that does not meet it

	asked   map[key]bool
	missing []key // asked for, and not read yet
	stored  map[key][]*T
	written map[key][]*T // with versions that have been replaced
}

func (t *table[T]) index(columns, filter string, of func(T) key) *index[T] {
	x := &index[T]{table: t, columns: strings.Split(columns, ", "), filter: filter, of: of,
		asked: map[key]bool{}, stored: map[key][]*T{}, written: map[key][]*T{}}
	t.indexes = append(t.indexes, x)
	return x
}

// current is the row with a primary key, if it is in memory.
func (t *table[T]) current(id key) *T {
	if row, written := t.written[id]; written {
		return row
	}
	return t.stored[id]
}

// get returns the row with a primary key.
func (t *table[T]) get(id key) (row T, found bool) {
	_, written := t.written[id]
	if !written && t.stored[id] == nil {
		t.primary.want(id)
	}
	if r := t.current(id); r != nil {
		return *r, true
	}
	return row, false
}

// put inserts or replaces a row. Putting a row as it is makes the draft depend on it.
func (t *table[T]) put(row T) {
	t.set(t.primary.of(row), &row)
	for _, x := range t.indexes[1:] {
		x.add(x.written, &row)
	}
}

// set is put without the indexes; nil deletes the row.
func (t *table[T]) set(id key, row *T) {
	if _, again := t.written[id]; !again {
		t.order = append(t.order, id)
	}
	t.written[id] = row
}

func (x *index[T]) add(to map[key][]*T, row *T) {
	if k := x.of(*row); k != (key{}) {
		to[k] = append(to[k], row)
	}
}

func (x *index[T]) want(k key) {
	if !x.asked[k] && *x.table.size <= maxDraft {
		*x.table.size += len(k[0]) + len(k[1]) + keySize
		x.asked[k] = true
		x.missing = append(x.missing, k)
	}
}

// rows yields the rows with a key, in no particular order.
func (x *index[T]) rows(k key) iter.Seq[T] {
	x.want(k)
	return x.inMemory(k)
}

// inMemory is rows for a key whose rows another index has read.
func (x *index[T]) inMemory(k key) iter.Seq[T] {
	return func(yield func(T) bool) {
		for _, versions := range [][]*T{x.written[k], x.stored[k]} {
			for _, row := range slices.Backward(versions) {
				if x.table.current(x.table.primary.of(*row)) == row && !yield(*row) {
					return
				}
			}
		}
	}
}

func firstOf[T any](rows iter.Seq[T]) (row T, found bool) {
	for row := range rows {
		return row, true
	}
	return row, false
}

func (t *table[T]) reset() {
	clear(t.written)
	t.order = nil
	for _, x := range t.indexes {
		clear(x.written)
	}
}

func (t *table[T]) incomplete() bool {
	return slices.ContainsFunc(t.indexes, func(x *index[T]) bool { return len(x.missing) > 0 })
}

// fetch adds queries for the missing keys to a pipeline.
func (t *table[T]) fetch(p *pipeline) {
	for _, x := range t.indexes {
		for condition, args := range p.matching(x.columns, x.missing) {
			if x.filter != "" {
				condition = "(" + condition + ") AND " + x.filter
			}
			p.query(t.remember, fmt.Sprintf("SELECT %s%s FROM %s WHERE %s", t.columns, t.extra, t.name, condition), args...)
		}
	}
}

func (t *table[T]) fetched() {
	for _, x := range t.indexes {
		x.missing = nil
	}
}

// remember keeps a row as it was first read, so that passes agree.
func (t *table[T]) remember(r scanner) error {
	*t.size += rowSize
	if *t.size > maxDraft {
		return errDraftSize
	}
	row, err := t.scan(r)
	if id := t.primary.of(row); err == nil && t.stored[id] == nil {
		t.stored[id] = &row
		for _, x := range t.indexes[1:] {
			x.add(x.stored, &row)
		}
	}
	return err
}

// keysAtOnce is how many keys a condition has at most. With many more, planners prefer to read the whole table.
const keysAtOnce = 250

// matching yields conditions, with their arguments, that together find the rows with the keys, in the order of the keys.
func (m manyRows) matching(columns []string, keys []key) iter.Seq2[string, []any] {
	var tuples [][]any
	for _, k := range slices.SortedFunc(slices.Values(keys), compareKeys) {
		tuples = append(tuples, []any{k[0], k[1]}[:len(columns)])
	}
	return m.matchingTuples(columns, tuples)
}

// matchingTuples is matching for any number of columns. Neighbours that differ only in the last one share a list: not every
// database finds "(a, b) IN" by an index.
func (m manyRows) matchingTuples(columns []string, tuples [][]any) iter.Seq2[string, []any] {
	last := len(columns) - 1
	return func(yield func(string, []any) bool) {
		for part := range slices.Chunk(tuples, keysAtOnce) {
			var args []any
			parameter := func(value any) string {
				args = append(args, value)
				if m.unnumbered {
					return "?"
				}
				return fmt.Sprint("$", len(args))
			}
			var either []string
			for len(part) > 0 {
				var all, list []string
				shared := part[0][:last]
				for i, value := range shared {
					all = append(all, columns[i]+" = "+parameter(value))
				}
				for ; len(part) > 0 && slices.Equal(part[0][:last], shared); part = part[1:] {
					list = append(list, parameter(part[0][last]))
				}
				either = append(either, strings.Join(append(all, columns[last]+" IN ("+strings.Join(list, ", ")+")"), " AND "))
			}
			if !yield(strings.Join(either, " OR "), args) {
				return
			}
		}
	}
}
