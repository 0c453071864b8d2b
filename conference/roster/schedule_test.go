package roster

import (
	"errors"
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
	if events, err := r.Reschedule(at(3400), Settings{Schedule: ofLength(2 * time.Hour)}, desk); err != nil || len(events) != 1 {
		t.Fatalf("%v, %v", events, err)
	}
	later := schedule.Schedule{Start: "2027-01-01T10:00", Length: time.Hour}
	if events, _ := r.Reschedule(at(3401), Settings{Schedule: later}, desk); len(events) > 0 {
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
	free.Reschedule(t0, Settings{Schedule: schedule.Schedule{}}, desk)
	if seen := tick(free, 0, 4000); len(seen) > 0 || !free.EndAt().IsZero() {
		t.Errorf("without a schedule: %v", seen)
	}
}

// failOver returns the conference that a member of r opens at another focus, which ticks before the member is in.
func failOver(t *testing.T, r *Roster, s Settings, second int) *Roster {
	t.Helper()
	had, _ := Replay(r.Summary(at(second))).StateOf(ann) // as its ingress knows it
	next, _ := Start(at(second), s)
	next.Tick(at(second))
	if _, err := next.Return(at(second), ann, "ann", had); err != nil {
		t.Fatal(err)
	}
	return next
}

func moderatedSince(t *testing.T, second int, s Settings) *Roster {
	t.Helper()
	r, _ := Start(at(second), s)
	join(t, r, at(second), ann, store.RoleModerator)
	return r
}

func TestExtend(t *testing.T) {
	s := Settings{Schedule: ofLength(time.Hour)}
	r := moderatedSince(t, 0, s)
	join(t, r, t0, "guest", store.RoleSpeaker)
	if seen := tick(r, 0, 3400); seen[ExtensionOffered] != 3304 {
		t.Errorf("%v", seen)
	}
	for _, c := range []struct {
		by            By
		until, events int
		err           error
	}{
		{By{Participant: "guest"}, 4500, 0, ErrForbidden},
		{By{Participant: ann}, 4500, 1, nil},
		{desk, 4500, 0, nil},
		{desk, 3500, 0, nil},
		{desk, 25*3600 + 1, 0, ErrOverlong},
	} {
		if events, err := r.Extend(at(3400), at(c.until), c.by); len(events) != c.events || !errors.Is(err, c.err) {
			t.Errorf("%+v: %v, %v", c, events, err)
		}
	}
	moved := failOver(t, r, s, 3700)
	r.Reschedule(at(3700), Settings{Schedule: ofLength(65 * time.Minute)}, desk)
	for i, r := range []*Roster{r, moved, failOver(t, r, s, 4000)} {
		if seen := tick(r, 4000, 5000); seen[ClosingSoon] != 4200 || seen[Ended] != 4500 {
			t.Errorf("%d: %v", i, seen)
		}
	}
	if _, err := moderatedSince(t, 0, Settings{}).Extend(t0, at(60), desk); !errors.Is(err, ErrNoEnd) {
		t.Errorf("without a schedule: %v", err)
	}
}

func TestMergeKeepsTheLaterEnd(t *testing.T) {
	s := Settings{Schedule: ofLength(time.Hour)}
	for _, ends := range [][2]int{{4000, 5000}, {5000, 4000}} {
		main, local := moderatedSince(t, 0, s), moderatedSince(t, 0, s)
		main.Extend(t0, at(ends[0]), desk)
		local.Extend(t0, at(ends[1]), desk)
		had, _ := local.StateOf(ann)
		had.Bridged = true
		if _, err := main.Return(at(3700), ann, "ann", had); err != nil || !main.ClosesAt().Equal(at(5000)) {
			t.Errorf("%v: ends at %v, %v", ends, main.ClosesAt(), err)
		}
	}
}

func TestExtensionIntoTheNextOccurrence(t *testing.T) {
	s := Settings{Schedule: ofLength(23 * time.Hour)}
	s.Schedule.Repeat = "FREQ=DAILY"
	r := moderatedSince(t, 0, s)
	r.Extend(t0, at(24*3600), desk)
	if seen := tick(r, 24*3600-400, 24*3600+1); len(seen) != 1 || !r.ClosesAt().Equal(at(47*3600)) {
		t.Errorf("%v, ends at %v", seen, r.ClosesAt())
	}
}

func TestRunOver(t *testing.T) {
	s := Settings{Schedule: ofLength(time.Hour), RunOver: true, Moderated: true}
	r := moderatedSince(t, 0, s)
	for _, r := range []*Roster{r, failOver(t, r, s, 3700)} {
		if seen := tick(r, 3700, 5000); len(seen) > 0 {
			t.Errorf("%v", seen)
		}
	}
	r.Reschedule(at(5000), Settings{Schedule: s.Schedule}, desk)
	if seen := tick(failOver(t, r, s, 5001), 5001, 6000); seen[Ended] != 5300 {
		t.Errorf("after the room has stopped running over: %v", seen)
	}
	waiting, _ := Start(t0, s)
	join(t, waiting, t0, ann, store.RoleSpeaker)
	if seen := tick(waiting, 0, 4000); seen[Ended] != 3600 {
		t.Errorf("without a moderator: %v", seen)
	}
	if seen := tick(moderatedSince(t, 3700, s), 3700, 4000); seen[Ended] != 3710 {
		t.Errorf("started after the end: %v", seen)
	}
}

func TestOpenedEarly(t *testing.T) {
	s := Settings{Schedule: ofLength(time.Hour)}
	if _, open := EarlyTimetable(s, at(-3601)); open {
		t.Error("it opens more than an hour early")
	}
	early, _ := EarlyTimetable(s, at(-3600))
	r := moderatedSince(t, -3600, s)
	r.Adopt(at(-3600), early)
	moved := failOver(t, r, s, -3000)
	r.Reschedule(at(-3000), Settings{Schedule: ofLength(30 * time.Minute)}, desk)
	for r, want := range map[*Roster]int{moved: 3600, r: 1800} {
		if seen := tick(r, -3000, 4000); seen[Ended] != want {
			t.Errorf("%v, want the end at %d", seen, want)
		}
	}
}

// A site that was cut off has missed an edit of the room.
func TestMergeKeepsTheNewerRoom(t *testing.T) {
	local := moderatedSince(t, 0, Settings{Schedule: ofLength(time.Hour), Version: 1})
	local.Reschedule(t0, Settings{Schedule: ofLength(2 * time.Hour), Version: 2}, desk)
	if main := failOver(t, local, Settings{Version: 3}, 60); !main.ClosesAt().IsZero() {
		t.Errorf("a room without a schedule closes at %v", main.ClosesAt())
	}
}

func TestLobbyRunsOverWhileALostModeratorMayRejoin(t *testing.T) {
	r := moderatedSince(t, 0, Settings{Schedule: ofLength(time.Hour), RunOver: true, Lobby: true})
	join(t, r, t0, "guest", store.RoleSpeaker)
	r.Leave(at(4000), ann, store.CauseLost, By{})
	if seen := tick(r, 4000, 5000); seen[Ended] != 4060 {
		t.Errorf("%v", seen)
	}
}
