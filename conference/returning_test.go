package conference

import (
	"errors"
	"testing"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// An ended epoch never reopens a conference. A higher epoch replaces a lower one, whose callers are released to be moved.
func TestEpochs(t *testing.T) {
	h := newHall(t, nil)
	h.epoch = 5
	first := h.join(store.RoleSpeaker)
	h.epoch = 4
	if _, err := h.host.Admit(t.Context(), Admission{Room: h.room, Participant: "late", Kind: store.KindMain, Epoch: 4}); !errors.Is(err, ErrEpochOver) {
		t.Errorf("a lower epoch: %v", err)
	}
	h.epoch = 6
	second := h.join(store.RoleSpeaker)
	if r := first.released(t); r.Cause != store.CauseMoved {
		t.Errorf("%+v", r)
	}
	h.host.Supersede(h.room.ID, store.KindMain, 6)
	h.supersede(store.KindMain, 7)
	if r := second.released(t); r.Cause != store.CauseMoved {
		t.Errorf("%+v", r)
	}
	<-second.seat.Conference().closed
	if _, err := h.host.Admit(t.Context(), Admission{Room: h.room, Participant: "late", Kind: store.KindMain, Epoch: 6}); !errors.Is(err, ErrEpochOver) {
		t.Errorf("an epoch that has ended: %v", err)
	}
	// A local conference of the room has nothing to do with these.
	local, err := h.host.Admit(t.Context(), Admission{Room: h.room, Participant: "p", Kind: store.KindLocal, Epoch: 1})
	if err != nil {
		t.Fatal(err)
	}
	local.Cancel()
	<-local.Conference().closed
	// Nor has one that the node hosts alone, under epochs that are its own.
	alone, err := h.host.Admit(t.Context(), Admission{Room: h.room, Participant: "p", Kind: store.KindLocal, Alone: true, Epoch: 1 << 50})
	if err != nil {
		t.Fatal(err)
	}
	local, err = h.host.Admit(t.Context(), Admission{Room: h.room, Participant: "q", Kind: store.KindLocal, Epoch: 2})
	if err != nil || !alone.Conference().Alone() || local.Conference().Alone() {
		t.Fatal("beside one that the node hosts alone: ", err)
	}
	h.supersede(store.KindLocal, 3)
	alone.Cancel()
	local.Cancel()
}

// The call has the latest participant state. A caller who rejoins with it is muted before the first packet, even in a locked and full
// conference.
func TestParticipantStateIsRestored(t *testing.T) {
	h := newHall(t, func(_ *Config, r *Spec) { r.MaxParticipants = 1 })
	g := h.join(store.RoleSpeaker)
	c := g.seat.Conference()
	if err := errors.Join(c.Do(Command{Verb: Mute, Participant: g.id, On: true, By: By{API: "test"}}), c.Do(Command{Verb: Lock, On: true, By: By{API: "test"}})); err != nil {
		t.Fatal(err)
	}
	st := *<-g.seat.StateUpdates()
	if !st.MutedByModerator || !st.Locked {
		t.Fatalf("%+v", st)
	}
	h.supersede(store.KindMain, 100)
	g.released(t)
	<-c.closed
	seat, err := h.host.Admit(t.Context(), Admission{Room: h.room, Role: store.RoleSpeaker, Participant: g.id, Kind: store.KindMain, Epoch: 100, State: &st})
	if err != nil {
		t.Fatal(err)
	}
	if err := seat.Enter(g.port, nil); err != nil {
		t.Fatal(err)
	}
	if now := *<-seat.StateUpdates(); now != st {
		t.Errorf("%+v, had %+v", now, st)
	}
	if _, err := h.host.Admit(t.Context(), Admission{Room: h.room, Role: store.RoleSpeaker, Participant: "stranger", Kind: store.KindMain, Epoch: 100}); !errors.Is(err, roster.ErrLocked) {
		t.Errorf("a stranger: %v", err)
	}
}

// A participant who rejoins by another call while it still has a seat keeps one unchanged seat. The otherwise empty conference continues,
// and no join or leave is announced.
func TestRejoinReplacesTheSeat(t *testing.T) {
	h := newHall(t, nil)
	g := h.join(store.RoleModerator)
	c := g.seat.Conference()
	if err := c.Do(Command{Verb: Mute, Participant: g.id, On: true, By: By{API: "test"}}); err != nil {
		t.Fatal(err)
	}
	said := func() int64 {
		c.mu.Lock()
		defer c.mu.Unlock()
		return c.seq
	}
	before := said()
	again := func(st roster.ParticipantState) (*Seat, error) {
		return h.host.Admit(t.Context(), Admission{Room: h.room, Role: store.RoleSpeaker, Participant: g.id, Kind: store.KindMain, Epoch: c.Row().Epoch, State: &st})
	}
	heir, err := again(roster.ParticipantState{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := again(roster.ParticipantState{}); !errors.Is(err, ErrReturning) {
		t.Errorf("a third seat: %v", err)
	}
	heir.Cancel()
	if heir, err = again(roster.ParticipantState{}); err != nil {
		t.Fatal(err)
	}
	port := h.newPort()
	if err := heir.Enter(port, nil); err != nil {
		t.Fatal(err)
	}
	if r := g.released(t); r.Cause != store.CauseMoved {
		t.Errorf("%+v", r)
	}
	if st := <-heir.StateUpdates(); !st.MutedByModerator || st.Role != store.RoleModerator {
		t.Errorf("%+v", st)
	}
	if n := h.host.Load().Seats; n != 1 || c.branch.mixer.Len() != 1 || said() != before {
		t.Errorf("%d seats, %d heard, %d events more", n, c.branch.mixer.Len(), said()-before)
	}
	heir.Leave(store.CauseHangup)
	<-heir.Released()
	<-c.closed
	if n := h.host.Load().Seats; n != 0 {
		t.Errorf("%d seats", n)
	}

	// The last participant leaves while it rejoins, so the room's conference is located again.
	g = h.join(store.RoleSpeaker)
	c = g.seat.Conference()
	if heir, err = again(roster.ParticipantState{Role: store.RoleSpeaker}); err != nil {
		t.Fatal(err)
	}
	g.seat.Leave(store.CauseLost)
	g.released(t)
	if err := heir.Enter(h.newPort(), nil); !errors.Is(err, roster.ErrEnded) {
		t.Error(err)
	}
	<-c.closed
	if n := h.host.Load().Seats; n != 0 {
		t.Errorf("%d seats", n)
	}
}

// A room assigned to an earlier run of the node does not belong to this run, which must not open its conference a second time.
func TestRoomOfAnEarlierRun(t *testing.T) {
	h := newHall(t, nil)
	a := Admission{Room: h.room, Role: store.RoleSpeaker, Participant: "p", Kind: store.KindMain, Epoch: 9, Run: uint64(h.host.config.Incarnation) + 1}
	if _, err := h.host.Admit(t.Context(), a); !errors.Is(err, ErrEpochOver) {
		t.Errorf("admitted to another run's conference: %v", err)
	}
	a.Run--
	seat, err := h.host.Admit(t.Context(), a)
	if err != nil {
		t.Fatal(err)
	}
	seat.Cancel()
}

// A muted caller who keeps talking during a move is never heard.
func TestMutedCallerStaysSilentOnRejoin(t *testing.T) {
	h := newHall(t, nil)
	quiet := make(chan struct{})
	defer close(quiet)
	g := h.hum(quiet)
	before := g.seat.Conference()
	for len(before.Speakers()) == 0 {
		h.ticks(1)
	}
	h.supersede(store.KindMain, 100)
	g.released(t)
	<-before.closed
	seat, err := h.host.Admit(t.Context(), Admission{Room: h.room, Role: store.RoleSpeaker, Participant: g.id, Kind: store.KindMain, Epoch: 100,
		State: &roster.ParticipantState{Role: store.RoleSpeaker, Muted: true, Open: true}})
	if err != nil {
		t.Fatal(err)
	}
	if err := seat.Enter(g.port, nil); err != nil {
		t.Fatal(err)
	}
	for range 50 {
		h.ticks(1)
		if now := seat.Conference().Speakers(); len(now) > 0 {
			t.Fatalf("%+v speak", now)
		}
	}
}
