package rest

import (
	"fmt"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// Refused requests do not fill the trail, and are counted all the same.
func TestRefusalsAreBounded(t *testing.T) {
	var r refusals
	now := time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC)
	entries := 0
	for i := range 1000 {
		if _, ok := r.may(store.Author{Address: fmt.Sprintf("2001:db8::%x", i+1)}, now); ok {
			entries++
		}
	}
	if omitted, ok := r.may(store.Author{Address: "2001:db8::1"}, now.Add(RefusalTime)); entries != maxAnonymousRefusals || !ok ||
		omitted != 1000-maxAnonymousRefusals {
		t.Errorf("%d entries, then %v with %d omitted", entries, ok, omitted)
	}
	for i := range 2 * maxAuthors {
		r.may(store.Author{Address: fmt.Sprintf("198.51.%d.%d", i/250, i%250)}, now)
	}
	if _, ok := r.may(store.Author{Name: "t"}, now.Add(2*RefusalTime)); len(r.of) > maxAuthors || !ok {
		t.Errorf("%d are remembered, and later ones have entries: %v", len(r.of), ok)
	}
}
