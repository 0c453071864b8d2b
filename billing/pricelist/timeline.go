package pricelist

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// mention is one of the prefixes of an entry.
type mention struct {
	prefix string
	*entry
}

// addTimelines expands the entries to their n prefixes, and adds the prices of each.
func (l *List) addTimelines(entries []entry, n int) {
	mentions := make([]mention, 0, n)
	for i := range entries {
		for prefix := range entries[i].prefixes.all {
			mentions = append(mentions, mention{prefix, &entries[i]})
		}
	}
	slices.SortFunc(mentions, func(a, b mention) int {
		if a.prefix != b.prefix {
			return strings.Compare(a.prefix, b.prefix)
		}
		return cmp.Or(a.From.Compare(b.From), b.end().Compare(a.end()), cmp.Compare(a.Row, b.Row))
	})
	l.Prices = make([]Price, 0, n)
	byOrigin := map[int]bool{}
	var rows []*entry
	for i, m := range mentions {
		if m.origin {
			byOrigin[m.Row] = true
		} else {
			rows = append(rows, m.entry)
		}
		if i+1 < len(mentions) && mentions[i+1].prefix == m.prefix {
			continue
		}
		if len(rows) == 0 {
			l.Problems = append(l.Problems, Problem{m.Row, m.prefix, "it has prices for calls from some origins only; add a row for all others"})
		}
		l.addTimeline(m.prefix, l.withoutConflicts(m.prefix, rows))
		rows = rows[:0]
	}
	if len(byOrigin) > 0 {
		l.Warnings = append(l.Warnings,
			fmt.Sprintf("%d rows for calls from some origins only are not read: a rate is for all callers", len(byOrigin)))
	}
	slices.SortStableFunc(l.Problems, func(a, b Problem) int { return cmp.Compare(a.Row, b.Row) })
}

// end returns when an entry ends; for one that does not, a time after all others.
func (e *entry) end() time.Time {
	return cmp.Or(e.until, time.Date(never+1, time.January, 1, 0, 0, 0, 0, time.UTC))
}

// withoutConflicts keeps at most one of the sorted rows that begin together. Rows without a beginning may follow each other by their ends.
func (l *List) withoutConflicts(prefix string, rows []*entry) []*entry {
	kept := rows[:0]
	for len(rows) > 0 {
		first, n := rows[0], 1
		for n < len(rows) && rows[n].From.Equal(first.From) && (!first.From.IsZero() || rows[n].until.Equal(first.until)) {
			n++
		}
		if e := l.oneOf(prefix, rows[:n]); e != nil {
			kept = append(kept, e)
		}
		rows = rows[n:]
	}
	return kept
}

// oneOf returns the row that counts among those for the same time. If they differ, only a block does.
func (l *List) oneOf(prefix string, rows []*entry) *entry {
	chosen, conflict := rows[0], false
	for _, e := range rows[1:] {
		switch {
		case chosen.State == store.RateRemoved: // a prefix has moved from one destination to another
			chosen = e
		case e.State == store.RateRemoved:
		case e.State != chosen.State || e.PerMinute != chosen.PerMinute || e.Connect != chosen.Connect ||
			e.First != chosen.First || e.Next != chosen.Next:
			if !conflict {
				l.Problems = append(l.Problems, Problem{e.Row, prefix, fmt.Sprintf("row %d has another price for it: remove one of them", chosen.Row)})
			}
			conflict = true
			if e.State == store.RateBlocked {
				chosen = e
			}
		}
	}
	if conflict && chosen.State != store.RateBlocked {
		return nil
	}
	return chosen
}

// addTimeline adds a price for each time at which another of a prefix's sorted rows begins to count. That is the one that has begun
// last and has not ended; when there is none, the prefix is removed.
func (l *List) addTimeline(prefix string, rows []*entry) {
	add := func(p Price, from time.Time) {
		p.Prefix, p.From = prefix, from
		if last := len(l.Prices) - 1; last >= 0 && l.Prices[last].Prefix == prefix && l.Prices[last].From.Equal(from) {
			l.Prices = l.Prices[:last]
		}
		l.Prices = append(l.Prices, p)
	}
	var begun []*entry
	endUpTo := func(at time.Time) {
		for len(begun) > 0 {
			ending := begun[len(begun)-1]
			if ending.until.IsZero() || !at.IsZero() && ending.until.After(at) {
				return
			}
			for len(begun) > 0 && !begun[len(begun)-1].end().After(ending.until) {
				begun = begun[:len(begun)-1]
			}
			if len(begun) > 0 {
				add(begun[len(begun)-1].Price, ending.until)
			} else {
				add(Price{Row: ending.Row, Name: ending.Name, State: store.RateRemoved}, ending.until)
			}
		}
	}
	for _, e := range rows {
		if !e.From.IsZero() {
			endUpTo(e.From)
		}
		add(e.Price, e.From)
		begun = append(begun, e)
	}
	endUpTo(time.Time{})
}
