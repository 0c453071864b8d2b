package conference

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// The callers of a moving conference are notified, follow it one by one, and hear one another meanwhile. It does not end if its moderator
// moves first. Callers who remain at the deadline are released, to be moved.
func TestCallersFollowAMovingConference(t *testing.T) {
	h := newHall(t, func(_ *Config, r *Spec) { r.Moderated = true })
	host, one, two := h.join(store.RoleModerator), h.join(store.RoleSpeaker), h.join(store.RoleSpeaker)
	c := host.seat.Conference()
	h.host.Supersede(h.room.ID, store.KindMain, 100)
	for _, g := range []guest{host, one, two} {
		if st := <-g.seat.StateUpdates(); !st.Leaving {
			t.Errorf("%s is not told: %+v", g.id, st)
		}
	}
	if _, err := h.host.Admit(t.Context(), Admission{Room: h.room, Participant: "late", Kind: store.KindMain, Epoch: c.Row().Epoch}); !errors.Is(err, ErrEpochOver) {
		t.Errorf("a newcomer: %v", err)
	}
	if err := c.Do(Command{Verb: Mute, Participant: one.id, On: true, By: By{API: "test"}}); !errors.Is(err, ErrNoSuch) {
		t.Errorf("an order that would be lost: %v", err)
	}
	host.seat.Leave(store.CauseMoved)
	one.seat.Leave(store.CauseMoved)
	if h.member(two) == nil {
		t.Fatal("the conference has ended before all had followed it")
	}
	h.clock.Advance(leaveTime)
	for _, g := range []guest{host, one, two} {
		if r := g.released(t); r.Cause != store.CauseMoved {
			t.Errorf("%s: %+v", g.id, r)
		}
	}
	<-c.closed
	if got := h.history(c); slices.Contains(got, "end-scheduled") {
		t.Errorf("history: %q", got)
	}
}

// On a link that flaps, the home site is trusted only long after the partition has ended.
func TestShortPartitionIsRemembered(t *testing.T) {
	const limit = 30 * time.Second
	began := time.Date(2026, 1, 2, 15, 0, 0, 0, time.UTC)
	for healedAfter, want := range map[time.Duration]bool{10 * time.Second: true, 40 * time.Second: false} {
		var d displacement
		if d.isShort(began, limit, true) {
			t.Error("a conference of new callers counts as displaced")
		}
		d.add(Admission{Displaced: time.Second}, began)
		d.isShort(began, limit, true) // the hold-down of an earlier partition
		d.isShort(began.Add(healedAfter), limit, true)
		if got := d.isShort(began.Add(2*time.Minute), limit, false); got != want {
			t.Errorf("a partition of %v counts as short: %v", healedAfter, got)
		}
	}
}

func TestAMergeIsCalledOff(t *testing.T) {
	h := newHall(t, func(*Config, *Spec) {})
	one := h.join(store.RoleSpeaker)
	c := one.seat.Conference()
	awaitLeaving := func(want bool) {
		for st := range one.seat.StateUpdates() {
			if st.Leaving == want && st.Homeward == want {
				return
			}
		}
		t.Fatal("the caller was released")
	}
	c.GoHome()
	awaitLeaving(true)
	c.StayLocal()
	awaitLeaving(false)
	h.clock.Advance(leaveTime)
	if h.join(store.RoleSpeaker).seat.Conference() != c || h.member(one) == nil {
		t.Fatal("the conference has not gone on")
	}
	h.host.Supersede(h.room.ID, store.KindMain, 100)
	c.StayLocal()
	if !c.Leaving() {
		t.Error("a superseded conference stays")
	}
}
