package day

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"
)

// history is an event log for diagnosing wrong charges.
type history struct {
	mu     sync.Mutex
	events []event
}

type event struct {
	at   time.Time
	what string
}

func (h *history) note(format string, args ...any) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.events = append(h.events, event{time.Now(), fmt.Sprintf(format, args...)})
}

// between returns the events of a period, with a small margin.
func (h *history) between(from, to time.Time) (found []event) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, e := range h.events {
		if e.at.After(from.Add(-time.Minute)) && e.at.Before(to.Add(time.Minute)) {
			found = append(found, e)
		}
	}
	return found
}

// formatEvents formats the events of several histories in order, one per line.
func formatEvents(events []event) string {
	var text strings.Builder
	slices.SortStableFunc(events, func(a, b event) int { return cmp.Compare(a.at.UnixNano(), b.at.UnixNano()) })
	for _, e := range events {
		fmt.Fprintf(&text, "\n\t%s  %s", e.at.Format("02 15:04:05.000"), e.what)
	}
	return text.String()
}
