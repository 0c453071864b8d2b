package personal

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// Deferral is the evidence of one kind that an erasure has had to leave. It has no count, because several passes can meet the same
// row. Its JSON is the stored format.
type Deferral struct {
	Kind store.Expirable `json:"kind"`
	// Began is the beginning of the oldest row.
	Began time.Time `json:"began"`
	// Ended is the end of the youngest row in the protection period, and Until is when that period ends. Both are zero without such a row.
	Ended time.Time `json:"ended,omitzero"`
	Until time.Time `json:"until,omitzero"`
	// Holds keep the other rows.
	Holds []store.HoldID `json:"holds,omitempty"`
}

// Defers reports whether a row must be left to a later pass, and notes that.
func (e *Erasure) Defers(p Protection, v Evidence) bool {
	if v.Ended.IsZero() {
		v.Ended = v.Began
	}
	kept, hold := p.keeps(e.Subject, v, e.Pass.Judged)
	if !kept {
		return false
	}
	i := slices.IndexFunc(e.Deferred, func(d Deferral) bool { return d.Kind == v.Kind })
	if i < 0 {
		i, e.Deferred = len(e.Deferred), append(e.Deferred, Deferral{Kind: v.Kind})
	}
	d := &e.Deferred[i]
	lower(&d.Began, v.Began)
	switch {
	case hold == "" && v.Ended.After(d.Ended):
		d.Ended, d.Until = v.Ended, p.until(e.Subject, v.Kind, v.Ended)
	case hold != "" && !slices.Contains(d.Holds, hold):
		d.Holds = append(d.Holds, hold)
	}
	return true
}

// NextReview returns the version of the protection and the time until which the deferrals need no Review. The version is empty if they
// never do, and the time is zero if they wait only for holds.
func (e *Erasure) NextReview() (version string, at time.Time) {
	if e.DryRun || len(e.Deferred) == 0 {
		return "", at
	}
	for _, d := range e.Deferred {
		if !d.Until.IsZero() {
			lower(&at, d.Until)
		}
	}
	return e.Protection, at
}

// Review brings the deferrals up to date. If a period has ended or a hold is gone, it starts another pass, which defers the rows again
// that are still protected.
func (e *Erasure) Review(p Protection, now time.Time) {
	// A trace is recognized by its call. So a pass that has left the trace must not go on to erase the call under other rules.
	again := e.Protection != p.Version && !e.Pass.Started.IsZero()
	e.Protection = p.Version
	if e.DryRun || len(e.Deferred) == 0 {
		return
	}
	lifted := func(id store.HoldID) bool {
		return !slices.ContainsFunc(p.expiry.Holds, func(h store.Hold) bool { return h.ID == id })
	}
	var began time.Time
	for i := range e.Deferred {
		d := &e.Deferred[i]
		d.Until = p.until(e.Subject, d.Kind, d.Ended)
		again = again || !d.Ended.IsZero() && !p.Now().Before(d.Until) || slices.ContainsFunc(d.Holds, lifted)
		lower(&began, d.Began)
	}
	if again {
		e.Deferred = nil
		e.Reopen(began, now)
	}
}
