package conference

import (
	"errors"
	"testing"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/internal/intern"
	"github.com/conclave-voice/conclave/store"
)

// A user whose phone hangs up on the failure of its transfer is called back once. If that fails too, the transferee hears the first cause.
func TestRecallAfterAFailedTransfer(t *testing.T) {
	for _, user := range []string{"bob", ""} {
		calls := make(chan *TransferCall, 4)
		h := newHall(t, func(c *Config, room *Spec) {
			room.TwoParty = true
			c.CallOut = func(want CallOut) {
				if want.Transfer != nil {
					calls <- want.Transfer
				}
			}
		})
		transferee, transferor := h.join(store.RoleModerator), h.join(store.RoleSpeaker)
		attempt := Attempt{ID: 1, Transferor: transferor.id, User: user, To: "cat"}
		if err := transferor.seat.Transfer(Transfer{Attempt: &attempt}); err != nil {
			t.Fatal(err)
		}
		(<-calls).Failed(store.Ending{Cause: store.CauseBusy, Status: 486}, "")
		transferor.seat.Leave(store.CauseHangup)
		if user != "" {
			if len(calls) != 1 || !transferee.seat.isIn() {
				t.Fatalf("%d calls, and the transferee is in: %v", len(calls), transferee.seat.isIn())
			}
			recall := <-calls
			if !recall.Recall || recall.User != user {
				t.Errorf("the call is %+v", recall)
			}
			recall.Failed(store.Ending{Cause: store.CauseNoAnswer, Status: 480}, "")
		}
		if cause := transferee.released(t).Cause; cause != store.CauseBusy || len(calls) > 0 {
			t.Errorf("user %q: released with %s, and %d more calls", user, cause, len(calls))
		}
	}
}

func TestATargetWaitsForTheTransfereeAtANewFocus(t *testing.T) {
	h := newHall(t, func(c *Config, room *Spec) { room.TwoParty, c.CallOut = true, func(CallOut) {} })
	transferee, transferor := h.join(store.RoleModerator), h.join(store.RoleSpeaker)
	h.epoch = 100
	h.supersede(store.KindMain, h.epoch)
	transferee.released(t)
	transferor.released(t)
	<-transferor.seat.Conference().closed
	rejoin := func(g *guest, role store.Role) (err error) {
		g.seat, err = h.host.Admit(t.Context(), Admission{Room: h.room, Role: role, Participant: g.id, Kind: store.KindMain, Epoch: h.epoch,
			State: &roster.ParticipantState{Role: role, Open: true, Connected: true}, Transfer: &Attempt{ID: 1, Transferor: transferor.id, To: "cat"}})
		if err != nil {
			return err
		}
		return g.seat.Enter(g.port, nil)
	}
	if err := rejoin(&transferor, store.RoleSpeaker); err != nil {
		t.Fatal(err)
	}
	if _, err := h.admit(store.RoleSpeaker); !errors.Is(err, ErrGone) {
		t.Fatalf("the target meets the transferor alone: %v", err)
	}
	if err := rejoin(&transferee, store.RoleModerator); err != nil {
		t.Fatal(err)
	}
	h.join(store.RoleSpeaker)
	if cause := transferor.released(t).Cause; cause != store.CauseLeft {
		t.Errorf("the transferor is released with %s", cause)
	}
}

func TestALateCalleeJoinsOnlyWhereAPartyIsMissing(t *testing.T) {
	h := newHall(t, func(c *Config, room *Spec) { room.TwoParty, c.CallOut = true, func(CallOut) {} })
	expect := func(when string, want error) {
		t.Helper()
		s, err := h.host.Admit(t.Context(), Admission{
			Room: h.room, Role: store.RoleSpeaker, Participant: store.NewParticipantID(), Kind: store.KindMain, Epoch: h.epoch, Newcomer: true,
		})
		if !errors.Is(err, want) {
			t.Errorf("%s: %v, want %v", when, err, want)
		}
		if err == nil {
			s.Cancel()
		}
	}
	h.join(store.RoleModerator)
	expect("the caller is alone", nil)
	other := h.join(store.RoleSpeaker)
	expect("another party has answered", ErrGone)
	if err := other.seat.Transfer(Transfer{Attempt: &Attempt{ID: 1, Transferor: other.id}}); err != nil {
		t.Fatal(err)
	}
	expect("that one is being replaced", nil)
}

// The agent was granted the caller by a node that had lost both, so this focus has no transfer.
func TestAnAgentReplacesTheQueueWithoutATransfer(t *testing.T) {
	for name, c := range map[string]struct {
		use                                      roster.Use
		rejoined, entersLast, partyMoves, leaves bool
	}{
		"a queue after a failover":                {use: roster.UseWaiting, rejoined: true, leaves: true},
		"a phone after a failover":                {rejoined: true},
		"a queue that is about to be transferred": {use: roster.UseWaiting},
		"a transferred queue after a failover":    {use: roster.UseWaiting, rejoined: true, partyMoves: true},
		"a queue that is a transfer's target":     {use: roster.UseWaiting, rejoined: true, entersLast: true},
	} {
		h := newHall(t, func(c *Config, room *Spec) { room.TwoParty, c.CallOut = true, func(CallOut) {} })
		caller, other := h.join(store.RoleModerator), h.join(store.RoleSpeaker)
		third, err := h.admit(store.RoleSpeaker)
		if err != nil {
			t.Fatal(err)
		}
		place, party := other.seat, third.seat
		if c.entersLast {
			place, party = party, place
		}
		place.leg = intern.Of(roster.Leg{Use: c.use})
		if c.rejoined {
			place.before = &roster.ParticipantState{Role: store.RoleSpeaker, Open: true}
		}
		if c.partyMoves {
			party.before = &roster.ParticipantState{Role: store.RoleSpeaker, Open: true}
		}
		if err := third.seat.Enter(h.newPort(), nil); err != nil {
			t.Fatal(err)
		}
		if !caller.seat.isIn() || !party.isIn() || place.isIn() == c.leaves {
			t.Errorf("%s: it is in: %v, the caller: %v, the other party: %v", name, place.isIn(), caller.seat.isIn(), party.isIn())
		}
	}
}
