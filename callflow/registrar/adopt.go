package registrar

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// Adopt adds the bindings of a lost site to the table of its standby site. Each counts as just older than its original, which therefore
// wins if the lost site returns.
func (t *Table) Adopt(from *Table, site string, now time.Time) {
	for cursor := uint64(0); ; {
		var page []Binding
		page, cursor = from.Since(cursor, bindingsPerPage)
		if len(page) == 0 {
			return
		}
		page = slices.DeleteFunc(page, func(b Binding) bool { return !now.Before(b.Until) })
		for i := range page {
			b := &page[i]
			b.Adopted, b.Node, b.Changed = true, store.Place{Site: site}, b.Changed.Add(-time.Nanosecond)
		}
		t.Learn(page, now)
	}
}

// Retract removes the adopted bindings whose originals have changed. A later Adopt overrides the removal.
func (t *Table) Retract(originals []Binding) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, b := range originals {
		at := b.Changed.Add(-2 * time.Nanosecond)
		if e := t.find(&b); e != nil && e.Adopted && !e.Until.IsZero() && at.After(e.Changed) {
			removed := e.Binding
			removed.Changed, removed.Until = at, time.Time{}
			t.put(removed, 0)
		}
	}
}
