package run

import (
	"context"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/scenario"
)

// sights has the times at which the run first saw conferences' rows in the database, by ID. They replace the nodes' timestamps if clocks
// are skewed.
type sights map[string]*sight

type sight struct {
	began, ended time.Time   // ended is zero while it is open
	events       []time.Time // by their numbers, which begin at 1
}

// sightEvery is the polling interval, and so the precision of these times.
const sightEvery = 200 * time.Millisecond

// hasWrongClocks reports whether nodes may store wrong times.
func (r *runner) hasWrongClocks() bool {
	return slices.ContainsFunc(r.Faults, func(s scenario.Step) bool { return s.Kind == scenario.Clock })
}

// look records new rows.
func (s sights) look(ctx context.Context, r *runner) error {
	b := books{ctx: ctx, db: r.system.Store(), name: r.name}
	b.rows(`SELECT c.id, c.ended_at, (SELECT coalesce(max(e.seq), 0) FROM conference_event e WHERE e.conference_id = c.id)
		FROM conference c WHERE c.account_id IN (SELECT id FROM account WHERE name = $1)`,
		func(scan func(...any) error) error {
			var id string
			var ended, events int64
			err := scan(&id, &ended, &events)
			s.note(id, ended != 0, int(events), time.Now())
			return err
		})
	return b.err
}

func (s sights) note(conference string, ended bool, events int, now time.Time) {
	known := s[conference]
	if known == nil {
		known = &sight{began: now}
		s[conference] = known
	}
	for len(known.events) < events {
		known.events = append(known.events, now)
	}
	if ended && known.ended.IsZero() {
		known.ended = now
	}
}

// event returns an event's time, or now if it has not been seen.
func (s *sight) event(number int) time.Time {
	if number > len(s.events) {
		return time.Now()
	}
	return s.events[number-1]
}
