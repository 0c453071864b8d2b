package personal

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/durable"
)

// Set finds the tombstones that concern a record, at about the cost of one. It never changes.
type Set struct {
	until      time.Time
	customers  map[store.CustomerID][]Tombstone
	groups     map[groupKey]*group
	protection *Protection // nil: it is unknown
}

type groupKey struct {
	kind Kind
	salt Salt
}

type group struct {
	anybody    Subject // has the digests of all
	tombstones []Tombstone
}

// NewSet returns the set of some tombstones.
func NewSet(tombstones ...Tombstone) Set {
	set := Set{customers: map[store.CustomerID][]Tombstone{}, groups: map[groupKey]*group{}}
	for _, t := range tombstones {
		s := t.Subject
		if t.Until.After(set.until) {
			set.until = t.Until
		}
		if s.Kind == Customer {
			set.customers[s.Customer] = append(set.customers[s.Customer], t)
			continue
		}
		key := groupKey{s.Kind, s.Salt}
		if set.groups[key] == nil {
			set.groups[key] = &group{anybody: Subject{Kind: s.Kind, Salt: s.Salt, Dialling: Dialling{anyCode: true}}}
		}
		g := set.groups[key]
		g.anybody.Digests, g.tombstones = append(g.anybody.Digests, s.Digests...), append(g.tombstones, t)
	}
	for _, g := range set.groups {
		slices.Sort(g.anybody.Digests)
	}
	return set
}

// Concerning returns the subjects that reach a record, and whose key it has or whom its text mentions.
func (set Set) Concerning(customer store.CustomerID, at time.Time, key, text string) (subjects []Subject) {
	if at.After(set.until) {
		return nil
	}
	add := func(tombstones []Tombstone) {
		for _, t := range tombstones {
			if s := t.Subject.In(customer, key); !at.After(t.Until) && s.Reaches(customer, key) && (s.HasKey(key) || s.Mentions(text)) {
				subjects = append(subjects, s)
			}
		}
	}
	add(set.customers[customer])
	for _, g := range set.groups {
		if g.anybody.HasKey(key) || g.anybody.Mentions(text) {
			add(g.tombstones)
		}
	}
	return subjects
}

// Scrub is Subject.Scrub for all that concern a record.
func (set Set) Scrub(customer store.CustomerID, at time.Time, text string) string {
	for _, s := range set.Concerning(customer, at, "", text) {
		text = s.Scrub(text)
	}
	return text
}

// Under returns the set with the protection that ScrubEvidence obeys.
func (set Set) Under(p *Protection) Set {
	set.protection = p
	return set
}

// ScrubEvidence is Scrub for a text of a record that may become a usage record or a trace. Without a known protection it erases nothing.
func (set Set) ScrubEvidence(customer store.CustomerID, at time.Time, record, text string) string {
	p := set.protection
	if p == nil {
		return text
	}
	for _, s := range set.Concerning(customer, at, "", text) {
		usage, _ := p.keeps(s, Evidence{store.ExpireUsageRecords, customer, record, at, at}, p.Now())
		trace, _ := p.keeps(s, Evidence{store.ExpireTraces, customer, record, at, at}, p.Now())
		if !usage && !trace {
			text = s.Scrub(text)
		}
	}
	return text
}

// Census changes when a tombstone is added, extended or lost.
type Census struct {
	Count int64
	Sum   int64 // of each Until in microseconds, modulo CensusModulus
}

// CensusModulus is a prime.
const CensusModulus = 1_000_000_007

// folder has a file for each tombstone, so that a backup which is unpacked over it removes none.
type folder struct {
	dir   string
	known map[ErasureID]Tombstone
}

// openFolder returns the readable tombstones also after an error.
func openFolder(dir string) (folder, error) {
	f := folder{dir, map[ErasureID]Tombstone{}}
	files, failed := os.ReadDir(dir)
	if errors.Is(failed, fs.ErrNotExist) {
		return f, nil
	}
	for _, file := range files {
		if filepath.Ext(file.Name()) != ".json" {
			continue
		}
		t, err := durable.ReadJSON[Tombstone](filepath.Join(dir, file.Name()))
		if t.ID != "" {
			f.known[t.ID] = t
		}
		failed = errors.Join(failed, err)
	}
	return f, failed
}

func (f folder) save(t Tombstone) error {
	if f.known[t.ID].Until.Equal(t.Until) {
		return nil
	}
	err := errors.Join(os.MkdirAll(f.dir, 0o700), durable.SyncDir(filepath.Dir(f.dir)),
		durable.WriteJSON(filepath.Join(f.dir, string(t.ID)+".json"), t))
	if err != nil {
		return fmt.Errorf("save the tombstone of erasure %s: %w", t.ID, err)
	}
	f.known[t.ID] = t
	return nil
}

func (f folder) census() (c Census) {
	for _, t := range f.known {
		c.Count++
		c.Sum += t.Until.UnixMicro() % CensusModulus
	}
	return c
}
