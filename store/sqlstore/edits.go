package sqlstore

import "sync"

// edit names something that a transaction has changed, as its note does. Without a name it is any of its kind.
type edit struct {
	kind entity
	name string
}

// edits are those of one transaction.
type edits []edit

func (e *edits) note(kind entity, name string) { *e = append(*e, edit{kind, name}) }

// editLog numbers the transactions of this process that have changed replicated tables, and knows the last one of each
// thing. A replica compares that with its last refresh, so that a node reads its own writes.
type editLog struct {
	mu        sync.Mutex
	count     uint64
	kinds     map[entity]uint64
	names     map[edit]uint64
	forgotten uint64 // the last transaction that names may lack
}

// mostEdits are remembered by name.
const mostEdits = 4096

func (l *editLog) add(all edits) {
	if len(all) == 0 {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.count++; l.kinds == nil {
		l.kinds, l.names = map[entity]uint64{}, map[edit]uint64{}
	}
	for _, e := range all {
		if len(l.names) == mostEdits {
			clear(l.names)
			l.forgotten = l.count
		}
		l.kinds[e.kind], l.names[e] = l.count, l.count
	}
}

// Edits counts the transactions that have changed replicated tables through this Store.
func (s *Store) Edits() uint64 {
	s.edits.mu.Lock()
	defer s.edits.mu.Unlock()
	return s.edits.count
}

// EditedSince reports whether this Store may have changed a row of a table since Edits returned count. id is the
// row's, or the name of a SIP user; empty: any row.
func (s *Store) EditedSince(count uint64, table, id string) bool {
	l := &s.edits
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.kinds[entity(table)] > count && (id == "" || l.forgotten > count || l.names[edit{entity(table), id}] > count)
}

// noteEdits counts changes that were made outside of [Store.transact].
func (s *Store) noteEdits(all edits) {
	if s.tx != nil {
		*s.tx.edits = append(*s.tx.edits, all...)
		return
	}
	s.edits.add(all)
}
