package conference

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/store"
)

// commandThatPanics runs a command that panics in the conference.
func commandThatPanics(c *Conference) error {
	return c.command(func(*roster.Roster, time.Time) ([]roster.Event, error) { panic("planted") })
}

// A panic ends only its conference, with a record of the cause and all seats freed. The room can be used again.
func TestAConferenceThatPanicsEndsAlone(t *testing.T) {
	h := newHall(t, nil)
	other := h.join(store.RoleSpeaker)
	h.room.ID = "another"
	a, b := h.join(store.RoleSpeaker), h.join(store.RoleModerator)
	reserved, err := h.admit(store.RoleSpeaker)
	if err != nil {
		t.Fatal(err)
	}
	c := a.seat.Conference()
	if err := commandThatPanics(c); !errors.Is(err, contain.ErrPanic) {
		t.Errorf("the order had the error %v", err)
	}
	for _, g := range []guest{a, b} {
		if r := g.released(t); r.Cause != store.CauseError {
			t.Errorf("released by %q", r.Cause)
		}
	}
	if err := reserved.seat.Enter(nil, nil); !errors.Is(err, roster.ErrEnded) {
		t.Errorf("who comes late has the error %v", err)
	}
	<-c.closed
	h.store.mu.Lock()
	why, history := h.store.closed[c.ID()], h.store.events[c.ID()]
	h.store.mu.Unlock()
	if last := history[len(history)-1]; why != string(store.CauseError) || last.Kind != string(roster.Ended) {
		t.Errorf("ended by %q; the last event is %s", why, last.Kind)
	}
	if load := h.host.Load(); load != (Load{Conferences: 1, Seats: 1}) || h.engine.Load().Tickers != 1 {
		t.Errorf("%+v, %d mixers", load, h.engine.Load().Tickers)
	}
	h.join(store.RoleSpeaker)
	if h.member(other) == nil {
		t.Error("the other conference has lost its caller")
	}
}

// The host's periodic check ends a conference even if its roster is corrupt.
func TestAConferenceThatCannotEndEnds(t *testing.T) {
	h := newHall(t, nil)
	a, b := h.join(store.RoleSpeaker), h.join(store.RoleSpeaker)
	c := a.seat.Conference()
	c.mu.Lock()
	c.roster = nil
	c.mu.Unlock()
	h.clock.Advance(housekeeping)
	for _, g := range []guest{a, b} {
		if r := g.released(t); r.Cause != store.CauseError {
			t.Errorf("released by %q", r.Cause)
		}
	}
	<-c.closed
	if load := h.host.Load(); load != (Load{}) || h.engine.Load().Tickers != 0 {
		t.Errorf("%+v, %d mixers", load, h.engine.Load().Tickers)
	}
}

// The node stalls while it opens a conference, and the request has expired when it resumes. No empty conference is leaked.
func TestExpiredAdmissionLeaksNoConference(t *testing.T) {
	h := newHall(t, nil)
	for range 20 { // select picks among ready cases at random
		ctx, cancel := context.WithCancel(t.Context())
		h.store.opens = cancel
		h.epoch++
		seat, err := h.host.Admit(ctx, Admission{Room: h.room, Role: store.RoleSpeaker, Participant: "late", Kind: store.KindMain, Epoch: h.epoch})
		if err == nil {
			seat.Cancel()
			<-seat.Conference().closed
		}
		if load := h.host.Load(); load != (Load{}) {
			t.Fatalf("%+v is left; the error was %v", load, err)
		}
	}
}
