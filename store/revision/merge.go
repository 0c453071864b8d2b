package revision

import "slices"

// Layout defines how the rows of a table are merged.
type Layout struct {
	Columns []string
	// Volatile columns are changed by calls and sign-ins. A replay sets them only in a new row.
	Volatile []string
	// Counters grow with every change of their row.
	Counters []string
	// UniqueKey: no key is used twice, so a row that is there is the one that a revision has created.
	UniqueKey bool
	// Revocable rows are deleted whatever has happened to them since.
	Revocable bool
}

// Fields are columns of one row. Whole stands for all of them, and for the row's existence.
type Fields []string

// Whole is an element of Fields.
const Whole = "*"

func (f Fields) has(column string) bool {
	return slices.Contains(f, column) || slices.Contains(f, Whole)
}

// Later has the fields of a row that revisions with higher numbers have changed.
type Later struct {
	// Made after the loss, without knowledge of the lost change.
	Made Fields
	// Replayed already. They knew the lost change, so it gives way without a conflict.
	Replayed Fields
}

// Changed returns the fields in which a change differs; nil if a replay would have nothing to do.
func (l Layout) Changed(c Change) (fields Fields) {
	if (c.Before == nil) != (c.After == nil) {
		return Fields{Whole}
	}
	for i := range c.Before {
		if column := l.Columns[i]; c.Before[i] != c.After[i] && !slices.Contains(l.Volatile, column) && !slices.Contains(l.Counters, column) {
			fields = append(fields, column)
		}
	}
	return fields
}

// Merge returns the row as a replay of the change leaves it. current and the result are nil if there is no row.
// If the change conflicts with a later one, the row stays as it is.
func (l Layout) Merge(c Change, current Row, later Later) (next Row, conflict bool) {
	switch {
	case c.Before != nil && c.After != nil && current != nil:
		return l.update(c, current, later)
	case l.Changed(Change{current, c.After}) == nil, c.Before == nil && current != nil && l.UniqueKey:
		return current, false
	case c.After == nil && l.Revocable:
		return nil, false
	case len(later.Replayed) > 0:
		return current, false
	case len(later.Made) > 0 || l.Changed(Change{current, c.Before}) != nil:
		return current, true
	}
	return c.After, false
}

// HasCredentials reports whether a change of the table can be a revocation.
func (l Layout) HasCredentials() bool {
	return l.Revocable || slices.Contains(l.Columns, devicesColumn)
}

// Revoke returns the row as the revocations alone leave it. They hold even if the rest of their revision cannot be replayed.
func (l Layout) Revoke(c Change, current Row) Row {
	switch {
	case c.Before == nil || current == nil:
		return current
	case c.After == nil && l.Revocable:
		return nil
	}
	next, _ := l.update(Change{current, l.revokeDevices(c, current)}, current, Later{}) // it cannot conflict
	return next
}

func (l Layout) update(c Change, current Row, later Later) (next Row, conflict bool) {
	// Revocations never conflict, so the rest is merged as if they had been made before.
	next, c.Before = l.revokeDevices(c, current), l.revokeDevices(c, c.Before)
	for _, column := range l.Changed(c) {
		switch i := slices.Index(l.Columns, column); {
		case next[i] == c.After[i] || later.Replayed.has(column):
		case next[i] != c.Before[i] || later.Made.has(column):
			return current, true
		default:
			next[i] = c.After[i]
		}
	}
	if slices.Equal(next, current) {
		return current, false
	}
	for _, column := range l.Counters {
		if i := slices.Index(l.Columns, column); i >= 0 {
			stored, _ := current[i].(int64)
			replayed, _ := c.After[i].(int64)
			next[i] = max(stored+1, replayed)
		}
	}
	return next, false
}
