package roster

import (
	"slices"
	"testing"

	"github.com/conclave-voice/conclave/store"
)

func TestMembersKeepTheirOrderAtANewFocus(t *testing.T) {
	lost, _ := Start(t0, Settings{Lobby: true})
	join(t, lost, at(10), ann, store.RoleModerator)
	for _, id := range []store.ParticipantID{dee, bob, cy} { // in the same instant
		join(t, lost, at(20), id, store.RoleSpeaker)
	}
	r, _ := Start(at(60), Settings{Lobby: true})
	for _, m := range slices.Backward(lost.Members()) {
		st, _ := lost.StateOf(m.ID)
		r.Return(at(60), m.ID, "", st.Lasting())
	}
	for where, r := range map[string]*Roster{"focus": r, "branch": Replay(r.Summary(at(61)))} {
		if next, _ := r.NextInLobby(); next != dee {
			t.Errorf("at the %s, %s is next in the lobby", where, next)
		}
		if got := r.Member(ann).FirstJoinedAt(); !got.Equal(at(10)) {
			t.Errorf("at the %s, the moderator has joined at %v", where, got)
		}
	}
	r.Follow([]Event{{Kind: Admitted, Participant: bob}, {Kind: Admitted, Participant: cy}, {Kind: Admitted, Participant: dee}})
	if last, _ := r.LastGuest(); last != cy {
		t.Errorf("%s has joined last", last)
	}
	r.Follow([]Event{{Kind: Joined, At: at(1), Participant: "late", Role: store.RoleSpeaker}})
	if last, _ := r.LastGuest(); last != "late" {
		t.Errorf("at a focus whose clock is behind, %s has joined last", last)
	}
}
