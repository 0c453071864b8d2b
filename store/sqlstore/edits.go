package sqlstore

import (
	"sync"

	"github.com/conclave-voice/conclave/store"
)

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
	l.count++
	if l.kinds == nil {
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

// Edits counts the transactions that have changed replicated tables through this Store, or were told to Learn.
func (s *Store) Edits() uint64 {
	s.edits.mu.Lock()
	defer s.edits.mu.Unlock()
	return s.edits.count
}

// EditedSince reports whether a row of a table may have changed since Edits returned count. id is the
// row's, or the name of a SIP user; empty: any row.
func (s *Store) EditedSince(count uint64, table, id string) bool {
	l := &s.edits
	l.mu.Lock()
	defer l.mu.Unlock()
	kind := entity(table)
	return l.kinds[kind] > count && (id == "" || max(l.forgotten, l.names[edit{kind, id}], l.names[edit{kind, ""}]) > count)
}

// noteEdits counts changes that may have been committed.
func (s *Store) noteEdits(all edits) {
	if s.tx != nil {
		*s.tx.edits = append(*s.tx.edits, all...)
		return
	}
	s.edits.add(all)
	s.ownEdits.add(all)
}

// OwnEdits is Edits without those of other nodes.
func (s *Store) OwnEdits() uint64 {
	s.ownEdits.mu.Lock()
	defer s.ownEdits.mu.Unlock()
	return s.ownEdits.count
}

// mostAnnounced rows are named to other nodes. Beyond that only their tables are.
const mostAnnounced = 256

// OwnEditsSince returns what this Store may have changed since OwnEdits returned count.
func (s *Store) OwnEditsSince(count uint64) (list []store.Edit) {
	l := &s.ownEdits
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.count == count {
		return nil
	}
	for e, at := range l.names {
		if at > count {
			list = append(list, store.Edit{Table: string(e.kind), ID: e.name})
		}
	}
	if l.forgotten <= count && len(list) <= mostAnnounced {
		return list
	}
	list = nil
	for kind, at := range l.kinds {
		if at > count {
			list = append(list, store.Edit{Table: string(kind)})
		}
	}
	return list
}

// Learn counts the edits of another node like this Store's, for Edits and EditedSince.
func (s *Store) Learn(list []store.Edit) {
	var all edits
	for _, e := range list {
		all.note(entity(e.Table), e.ID)
	}
	s.edits.add(all)
}
