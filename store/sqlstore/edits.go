package sqlstore

import (
	"maps"
	"slices"
	"sync"
)

// edits are the kinds of entities that one transaction has changed.
type edits []entity

func (e *edits) note(kind entity) {
	if e != nil && !slices.Contains(*e, kind) {
		*e = append(*e, kind)
	}
}

// editLog counts the transactions of this process that have changed each kind of entity. A replica compares the counts
// with those of its last refresh, so that a node reads its own writes.
type editLog struct {
	mu     sync.Mutex
	counts Edits
}

func (l *editLog) add(e edits) {
	if len(e) == 0 {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	counts := Edits{}
	maps.Copy(counts, l.counts)
	for _, kind := range e {
		counts[string(kind)]++
	}
	l.counts = counts
}

// Edits is the number of transactions by the name of the table that they changed. It must not be modified.
type Edits map[string]uint64

// Edits counts the changes of replicated tables that were made through this Store.
func (s *Store) Edits() Edits {
	s.edits.mu.Lock()
	defer s.edits.mu.Unlock()
	return s.edits.counts
}

// noteEdit counts a change that a pipeline has made.
func (s *Store) noteEdit(kind entity) {
	if s.tx != nil {
		s.tx.edits.note(kind)
		return
	}
	s.edits.add(edits{kind})
}
