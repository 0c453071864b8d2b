package events

import (
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// Place is where a reader is in the events of a site.
type Place struct {
	// Era changes when a site counts anew: its Raft group has begun again, or a node without a cluster has. Empty: the reader
	// has had nothing of the site yet.
	Era  string `json:"Era,omitempty"`
	Next uint64 `json:"Next,omitempty"` // the number of the next event
}

// PageRequest asks for the events of a site from a place on or, if there is none, from a time on.
type PageRequest struct {
	Place
	Since time.Time `json:"Since"`
	Wait  bool      `json:"Wait,omitempty"` // a while, if there are none yet
	// Customer is set if only that customer's events are needed. The answer may then come from the archive.
	Customer store.CustomerID `json:"Customer,omitempty"`
}

// Page has events that follow one another or, from the archive, those of one customer.
type Page struct {
	Place           // of the first; the zero value: nothing is known of the site
	Events []*Event `json:"Events"` // shared
	// Gap is set if events are missing before these: until when.
	Gap time.Time `json:"Gap,omitzero"`
	// Numbers are those of archived events; nil for any other page.
	Numbers []uint64 `json:"Numbers,omitempty"`
}

// number is the sequence number of the ith event.
func (p Page) number(i int) uint64 {
	if p.Numbers != nil {
		return p.Numbers[i]
	}
	return p.Next + uint64(i)
}

func (p Page) end() Place {
	if len(p.Events) == 0 {
		return p.Place
	}
	return Place{p.Era, p.number(len(p.Events)-1) + 1}
}

// pageSize events fit an answer of a node, however long they are.
const pageSize = 256

// log has the last events of one site. Events that it has handed out are never written to.
type log struct {
	mu     sync.RWMutex
	keep   int
	first  Place
	events []*Event
	whole  time.Time // it has all events after this
	older  archive
}

// add appends events. If they do not follow the ones that it has, it begins anew with them, and is whole from then on.
func (l *log) add(at Place, events []*Event, whole time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch next := l.first.Next + uint64(len(l.events)); {
	case at.Era != l.first.Era || at.Next > next:
		l.first, l.events, l.whole = at, nil, whole
		l.older = archive{origin: at.Next, whole: whole, byCustomer: map[store.CustomerID]*backlog{}}
	case at.Next < next:
		events = events[min(next-at.Next, uint64(len(events))):]
	}
	l.events = append(l.events, events...)
	if over := len(l.events) - l.keep; over > 0 {
		l.older.add(l.first.Next, l.events[:over], l.keep)
		l.whole, l.first.Next, l.events = l.events[over-1].At, l.first.Next+uint64(over), l.events[over:]
	}
}

func (l *log) setKeep(keep int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.keep = keep
}

func (l *log) read(ask PageRequest) Page {
	l.mu.RLock()
	defer l.mu.RUnlock()
	page, skip := Page{Place: l.first}, 0
	switch {
	case l.first.Era == "":
		return Page{}
	case ask.Era == "":
		if skip = firstSince(l.events, ask.Since); skip == 0 && ask.Since.Before(l.whole) {
			page.Gap = l.whole
		}
	case ask.Era != l.first.Era || ask.Next < l.first.Next:
		page.Gap = l.whole
		if l.whole.IsZero() {
			page.Gap = l.began(ask.Since)
		}
	case ask.Next-l.first.Next >= uint64(len(l.events)):
		return Page{Place: ask.Place} // this node may be behind the one that has told the reader
	default:
		skip = int(ask.Next - l.first.Next)
	}
	end := min(skip+pageSize, len(l.events))
	page.Next, page.Events = page.Next+uint64(skip), l.events[skip:end:end]
	if !page.Gap.IsZero() && ask.Customer != "" {
		return l.older.read(ask, page)
	}
	return page
}

// firstSince is the index of the first event that is not older than a time. Older ones may follow it, because each node
// publishes its events in batches.
func firstSince(events []*Event, since time.Time) int {
	if i := slices.IndexFunc(events, func(e *Event) bool { return !e.At.Before(since) }); i >= 0 {
		return i
	}
	return len(events)
}

// began is when the first event was. The lock is held.
func (l *log) began(otherwise time.Time) time.Time {
	if len(l.events) == 0 {
		return otherwise
	}
	return l.events[0].At
}

// end is the place after the last event.
func (l *log) end() Place {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return Page{Place: l.first, Events: l.events}.end()
}
