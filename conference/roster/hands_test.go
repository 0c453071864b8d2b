package roster

import (
	"errors"
	"slices"
	"testing"

	"github.com/conclave-voice/conclave/store"
)

func TestHandsKeepTheirOrder(t *testing.T) {
	r, _ := Start(t0, Settings{})
	join(t, r, t0, ann, store.RoleModerator)
	for _, id := range []store.ParticipantID{bob, cy, dee} {
		join(t, r, t0, id, store.RoleSpeaker)
	}
	check := func(what string, want ...store.ParticipantID) {
		t.Helper()
		var got []store.ParticipantID
		for _, m := range RaisedHands(Replay(r.Summary(t0)).Members()) {
			got = append(got, m.ID)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: %v, want %v", what, got, want)
		}
	}
	r.SetHand(at(10), dee, true)
	r.SetHand(at(10), cy, true)
	r.SetHand(at(11), dee, true)
	check("in the same instant, and repeated", dee, cy)
	if target, _ := r.DefaultWhisperTarget(ann); target != dee {
		t.Errorf("a whisper goes to %s", target)
	}

	lost := r
	r, _ = Start(t0, Settings{})
	for _, m := range lost.Members() {
		st, _ := lost.StateOf(m.ID)
		r.Return(t0, m.ID, "", st.Lasting())
	}
	r.SetHand(at(1), bob, true)
	check("at a new focus whose clock is behind", dee, cy, bob)

	if _, err := r.LowerHands(at(2), dee, By{Participant: bob}); !errors.Is(err, ErrForbidden) {
		t.Errorf("a guest lowers another's hand: %v", err)
	}
	r.LowerHands(at(2), dee, By{Participant: ann})
	r.SetHand(at(3), dee, true)
	check("lowered, and raised again", cy, bob, dee)
	r.Follow([]Event{{Kind: MovedToGroup, Participant: bob, Group: 1}})
	r.LowerHands(at(4), "", By{Participant: ann})
	check("all are lowered in the main room", bob)
}
