package roster

import (
	"errors"
	"testing"

	"pgregory.net/rapid"

	"github.com/conclave-voice/conclave/store"
)

// A guest is in contact with the conference exactly when a moderator has let it in, whatever the guest tries and wherever the
// conference goes.
func TestLobbySurvivesAMove(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		settings := Settings{Lobby: rapid.Bool().Draw(t, "the room has a lobby")}
		r, _ := Start(t0, settings)
		r.Join(t0, ann, store.RoleModerator, "")
		r.SetLobby(t0, true, By{Participant: ann})
		r.Join(t0, bob, store.RoleSpeaker, "")
		admitted, lobbyOn := false, true
		for range 12 {
			by := By{Participant: rapid.SampledFrom([]store.ParticipantID{bob, bob, ann}).Draw(t, "by")}
			switch allowed := by.Participant == ann; rapid.IntRange(0, 3).Draw(t, "step") {
			case 0:
				next, _ := Start(t0, settings)
				for _, m := range rapid.Permutation(r.Members()).Draw(t, "order") {
					st, _ := r.StateOf(m.ID)
					next.Return(t0, m.ID, "", st)
				}
				r = next
			case 1:
				r = Replay(recorded(t, r.Summary(t0)))
			case 2:
				r.Admit(t0, bob, by)
				admitted = admitted || allowed
			case 3:
				on := rapid.Bool().Draw(t, "on")
				r.SetLobby(t0, on, by)
				if allowed {
					admitted, lobbyOn = admitted || !on, on
				}
			}
			for i, got := range []bool{r.Hears(ann, bob), r.Hears(bob, ann), r.Visibility(bob) != SeesNobody, r.Present() == 2} {
				if got != admitted || r.LobbyOn() != lobbyOn {
					t.Fatalf("check %d: admitted %v, lobby %v, but %+v, %+v", i, admitted, lobbyOn, r.Member(bob), r.lobby)
				}
			}
		}
	})
}

func TestLobbyRules(t *testing.T) {
	host := By{Participant: ann}
	r, _ := Start(t0, Settings{Lobby: true})
	join(t, r, t0, ann, store.RoleModerator)
	r.JoinAs(t0, "called", store.RoleSpeaker, "", Traits{Invited: true})
	join(t, r, t0, bob, store.RoleSpeaker)
	join(t, r, t0, "second", store.RoleSpeaker)
	if next, _ := r.NextInLobby(); next != bob || r.Present() != 2 {
		t.Errorf("%s is next, and %d are present", next, r.Present())
	}
	if _, err := r.SetWhisper(t0, ann, Whisper{To: bob}, host); !errors.Is(err, ErrNotIn) {
		t.Errorf("whisper into the lobby: %v", err)
	}
	if _, err := r.Deny(t0, bob, By{Participant: "called"}); !errors.Is(err, ErrForbidden) {
		t.Errorf("a guest denies: %v", err)
	}
	if _, err := r.Deny(t0, "called", host); !errors.Is(err, ErrNotInLobby) {
		t.Errorf("denying a guest who is in: %v", err)
	}
	r.Deny(t0, bob, host)
	r.SetRole(t0, "second", store.RoleModerator, host)
	if r.Len() != 3 || r.Present() != 3 {
		t.Errorf("%d members, %d present", r.Len(), r.Present())
	}
}

func TestNoGuestSlipsPastTheLobby(t *testing.T) {
	r, _ := Start(t0, Settings{})
	join(t, r, t0, bob, store.RoleSpeaker)
	r.Return(t0, ann, "", ParticipantState{Role: store.RoleModerator, Open: true, Lobby: Lobby{On: true, Version: 1}})
	if r.Hears(bob, ann) {
		t.Error("a guest got in by joining first after a failover")
	}
	r.Return(t0, "far", "", r.Screen(ParticipantState{Role: store.RoleSpeaker, Open: true, Bridged: true, Lobby: Lobby{Version: 2}}))
	if r.Hears("far", ann) || !r.LobbyOn() {
		t.Error("a guest got in from a local conference without a lobby")
	}
	st, _ := r.StateOf(bob)
	st.Bridged = true
	r.Return(t0, bob, "", st)
	if r.Hears(bob, ann) {
		t.Error("a guest got in by a short partition")
	}
	st.InLobby = false
	r.Return(t0, bob, "", st)
	if !r.Hears(bob, ann) {
		t.Error("an admission during a short partition is lost")
	}
}
