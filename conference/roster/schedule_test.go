package roster

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/internal/schedule"
	"github.com/conclave-voice/conclave/store"
)

// tick advances the time second by second, and returns when each kind of event occurred.
func tick(r *Roster, from, to int) map[Kind]int {
	seen := map[Kind]int{}
	for s := from; s <= to; s++ {
		for _, e := range r.Tick(at(s)) {
			seen[e.Kind] = s
		}
	}
	return seen
}

// ofLength is a schedule of one conference, which began at t0.
func ofLength(length time.Duration) schedule.Schedule {
	return schedule.Schedule{Start: t0.Format("2006-01-02T15:04"), Length: length, Warning: 5 * time.Minute, Early: time.Minute}
}

// Callers are warned once and released at the end, unless they come early or their node's clock is ahead.
func TestScheduledEnd(t *testing.T) {
	for _, begins := range []int{-110, -50, 0, 1800} {
		r, _ := Start(at(begins), Settings{Schedule: ofLength(time.Hour)})
		join(t, r, at(begins), ann, store.RoleSpeaker)
		if got := r.EndAt(); !got.Equal(at(3600)) {
			t.Errorf("begun at %d it ends at %v", begins, got)
		}
		if seen := tick(r, begins, 4000); seen[ClosingSoon] != 3300 || seen[Ended] != 3600 {
			t.Errorf("begun at %d: %v", begins, seen)
		}
	}
}

// A running conference follows changes to its room's schedule, even after a move. One outside the schedule is unaffected.
func TestRescheduled(t *testing.T) {
	r, _ := Start(t0, Settings{Schedule: ofLength(time.Hour)})
	join(t, r, t0, ann, store.RoleModerator)
	tick(r, 0, 3400)
	if events, err := r.Reschedule(at(3400), ofLength(2*time.Hour), By{API: "desk"}); err != nil || len(events) != 1 {
		t.Fatalf("%v, %v", events, err)
	}
	later := schedule.Schedule{Start: "2027-01-01T10:00", Length: time.Hour}
	if events, _ := r.Reschedule(at(3401), later, By{API: "desk"}); len(events) > 0 {
		t.Errorf("%v", events)
	}
	had, _ := r.StateOf(ann)
	moved, _ := Start(at(3500), Settings{Schedule: ofLength(time.Hour)})
	if _, err := moved.Return(at(3500), ann, "ann", had); err != nil {
		t.Fatal(err)
	}
	for _, r := range []*Roster{r, moved} {
		if seen := tick(r, 3500, 8000); seen[ClosingSoon] != 6900 || seen[Ended] != 7200 {
			t.Errorf("%v", seen)
		}
	}
	free, _ := Start(t0, Settings{Schedule: ofLength(time.Hour)})
	join(t, free, t0, ann, store.RoleSpeaker)
	free.Reschedule(t0, schedule.Schedule{}, By{API: "desk"})
	if seen := tick(free, 0, 4000); len(seen) > 0 || !free.EndAt().IsZero() {
		t.Errorf("without a schedule: %v", seen)
	}
}
