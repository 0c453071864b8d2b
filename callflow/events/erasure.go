package events

import (
	"encoding/json"
	"slices"

	"github.com/conclave-voice/conclave/store/personal"
)

// Erase is the personal.Holder of the events in memory. They keep their places, so no reader sees a gap. It counts nothing.
func (h *Hub) Erase(set personal.Set, dryRun bool) (personal.Counts, error) {
	if !dryRun {
		for _, l := range h.logs() {
			l.erase(set)
		}
	}
	return nil, nil
}

// erase searches without the lock, which publishers need.
func (l *log) erase(set personal.Set) {
	scrubbed := map[*Event]*Event{}
	for _, e := range l.all() {
		clean := *e
		clean.From, clean.To = set.Scrub(e.Customer, e.At, e.From), set.Scrub(e.Customer, e.At, e.To)
		data := set.Scrub(e.Customer, e.At, string(e.Data))
		if clean.About != e.About || data != string(e.Data) {
			clean.Data, scrubbed[e] = json.RawMessage(data), &clean
		}
	}
	if len(scrubbed) == 0 {
		return
	}
	replaced := func(events []*Event) []*Event {
		events = slices.Clone(events) // readers have parts of the old array
		for i, e := range events {
			if clean := scrubbed[e]; clean != nil {
				events[i] = clean
			}
		}
		return events
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.events = replaced(l.events)
	for _, b := range l.older.byCustomer {
		b.events = replaced(b.events)
	}
}

func (l *log) all() []*Event {
	l.mu.RLock()
	defer l.mu.RUnlock()
	events := slices.Clone(l.events)
	for _, b := range l.older.byCustomer {
		events = append(events, b.events...)
	}
	return events
}
