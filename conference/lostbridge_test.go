package conference

import (
	"errors"
	"testing"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

func TestAFailedTakeoverEndsNoBridgeThatStillHasItsParty(t *testing.T) {
	h := newHall(t, func(c *Config, room *Spec) { room.TwoParty, c.CallOut = true, func(CallOut) {} })
	caller, callee := h.join(store.RoleModerator), h.join(store.RoleSpeaker)
	report := LostParty{Room: h.room.ID, Epoch: h.epoch, Participant: callee.id, Unreached: true}
	if err := h.host.LoseParty(report); err != nil || !caller.seat.isIn() || !callee.seat.isIn() {
		t.Fatalf("the report has ended the bridge: %v", err)
	}
	report.Unreached = false
	if err := h.host.LoseParty(report); !errors.Is(err, ErrEpochOver) {
		t.Fatal(err)
	}
	if cause := caller.released(t).Cause; cause != store.CausePeerLost {
		t.Errorf("released with %s", cause)
	}
}

func TestPartiesRejoinAfterAFailedTakeoverOnly(t *testing.T) {
	for name, c := range map[string]struct {
		unreached []bool // of each report
		want      error
	}{
		"a failed takeover":          {[]bool{true}, nil},
		"an ended call":              {[]bool{false}, ErrGone},
		"a failed takeover after it": {[]bool{false, true}, ErrGone},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHall(t, func(c *Config, room *Spec) { room.TwoParty, c.CallOut = true, func(CallOut) {} })
			for _, unreached := range c.unreached {
				if err := h.host.LoseParty(LostParty{Room: h.room.ID, Epoch: 2, Participant: "p", Unreached: unreached}); err != nil {
					t.Fatal(err)
				}
			}
			state := &roster.ParticipantState{Role: store.RoleSpeaker, Open: true, Connected: true}
			a := Admission{Room: h.room, Role: state.Role, Participant: "q", Kind: store.KindMain, Epoch: 2, State: state}
			_, err := h.host.Admit(t.Context(), a)
			if !errors.Is(err, c.want) {
				t.Fatalf("the other party rejoins with %v, want %v", err, c.want)
			}
			h.host.mu.Lock()
			defer h.host.mu.Unlock()
			if err == nil && len(h.host.lost) > 0 {
				t.Error("the assignment of a running conference would be released")
			}
		})
	}
}
