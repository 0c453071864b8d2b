package conference

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/internal/schedule"
	"github.com/conclave-voice/conclave/store"
)

func TestExtendByKey(t *testing.T) {
	upgraded := false
	h := newHall(t, func(c *Config, r *Spec) {
		c.Timetables = func() bool { return upgraded }
		r.Schedule = schedule.Schedule{Start: c.Clock.Now().UTC().Format("2006-01-02T15:04"), Length: time.Hour}
	})
	first, second, visitor := h.join(store.RoleModerator), h.join(store.RoleModerator), h.join(store.RoleSpeaker)
	c := first.seat.Conference()
	running := func() []Running { return c.host.Running(Query{Room: c.room.ID, Timetable: true}) }
	end := running()[0].Timetable.EndsAt()

	first.press("#*")
	upgraded = true
	visitor.press("#*")
	second.press("#")
	onItsWay := second.seat.press('*')
	first.press("#*")
	if err := c.Do(*onItsWay); err != nil {
		t.Fatal(err)
	}
	if got := running()[0].Timetable.EndsAt().Sub(end); got != 15*time.Minute {
		t.Errorf("extended by %v, want one step", got)
	}
	first.press("##")
	if found := running(); len(found) > 0 {
		t.Errorf("after its end: %+v", found)
	}
}

// storedExtension is the Extensions of a single room.
type storedExtension struct{ atomic.Value }

func (s *storedExtension) Get(*store.Room) roster.Timetable {
	t, _ := s.Load().(roster.Timetable)
	return t
}

func (s *storedExtension) Set(_ *store.Room, t roster.Timetable) error {
	s.Store(t)
	return nil
}

func TestAnotherFocusHasTheExtension(t *testing.T) {
	var stored storedExtension
	focusWith := func(length time.Duration) *hall {
		return newHall(t, func(c *Config, r *Spec) {
			c.Extensions = &stored
			r.Schedule = schedule.Schedule{Start: c.Clock.Now().UTC().Format("2006-01-02T15:04"), Length: length}
		})
	}
	first := focusWith(time.Hour)
	first.join(store.RoleModerator).press("#*")
	first.host.Flush(t.Context())

	for _, length := range []time.Duration{time.Hour, 50 * time.Minute} {
		h := focusWith(length)
		h.join(store.RoleSpeaker)
		h.host.Flush(t.Context())
		if got := h.host.timetables(h.room.ID)[0].Timetable.EndsAt().Sub(h.clock.Now()); got != time.Hour+roster.ExtensionStep {
			t.Errorf("in a room of %v, the next conference lasts %v", length, got)
		}
	}

	last := focusWith(time.Hour)
	last.join(store.RoleModerator).press("##")
	last.host.Flush(t.Context())
	if got := last.host.Extension(&last.room.Room); got.End != 0 {
		t.Errorf("after the moderator has ended the conference: %+v", got)
	}
}

func TestExtensionOutlastsTheModeratorsHangUp(t *testing.T) {
	h := newHall(t, func(c *Config, r *Spec) {
		c.Extensions, r.Moderated = new(storedExtension), true
		r.Schedule = schedule.Schedule{Start: c.Clock.Now().UTC().Format("2006-01-02T15:04"), Length: time.Hour}
	})
	moderator, visitor := h.join(store.RoleModerator), h.join(store.RoleSpeaker)
	moderator.press("#*")
	moderator.seat.Leave(store.CauseHangup)
	if r := visitor.released(t); r.Cause != store.CauseEnded {
		t.Errorf("the guest is released with %+v", r)
	}
	h.host.Flush(t.Context())
	if got := h.host.Extension(&h.room.Room).EndsAt().Sub(h.clock.Now()); got != time.Hour+roster.ExtensionStep {
		t.Errorf("the room stays open for %v", got)
	}
}

func TestInviteesAreCalledOncePerOccurrence(t *testing.T) {
	calls := 0
	h := newHall(t, func(c *Config, r *Spec) {
		c.CallOut = func(CallOut) { calls++ }
		r.Calls, r.RunOver = []string{"4989555000"}, true
		r.Schedule = schedule.Schedule{Start: c.Clock.Now().UTC().Format("2006-01-02T15:04"), Length: time.Hour, Repeat: "FREQ=DAILY"}
	})
	c := h.join(store.RoleModerator).seat.Conference()
	for i, step := range []struct {
		after time.Duration
		want  int
	}{{time.Minute, 1}, {time.Minute, 1}, {23 * time.Hour, 1}, {time.Hour, 2}, {time.Minute, 2}} {
		h.clock.Advance(step.after)
		c.tick()
		c.mu.Lock()
		if calls != step.want {
			t.Errorf("step %d: %d calls, want %d", i, calls, step.want)
		}
		c.mu.Unlock()
	}
}
