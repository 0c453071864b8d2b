package conference

import (
	"errors"
	"testing"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

func TestLobbyByKeys(t *testing.T) {
	h := newHall(t, func(_ *Config, r *Spec) { r.Lobby = true })
	host, first, second := h.join(store.RoleModerator), h.join(store.RoleSpeaker), h.join(store.RoleSpeaker)
	first.press("#4")
	if !h.member(first).InLobby {
		t.Error("a guest has admitted itself")
	}
	host.press("#4")
	if h.member(first).InLobby || !h.member(second).InLobby {
		t.Errorf("%+v, %+v", h.member(first), h.member(second))
	}
	host.press("#5")
	if r := second.released(t); r.Cause != store.CauseEjected {
		t.Errorf("%+v", r)
	}
}

func TestWaitingGuestsDoNotKeepTheirModeratorOut(t *testing.T) {
	for name, room := range map[string]store.Room{"lobby": {Lobby: true}, "moderated": {Moderated: true}, "open": {}} {
		t.Run(name, func(t *testing.T) {
			h := newHall(t, func(_ *Config, r *Spec) { r.Lobby, r.Moderated, r.MaxParticipants = room.Lobby, room.Moderated, 2 })
			h.join(store.RoleSpeaker)
			h.join(store.RoleSpeaker)
			if _, err := h.admit(store.RoleSpeaker); !errors.Is(err, roster.ErrFull) {
				t.Errorf("a third guest: %v", err)
			}
			if name != "open" {
				h.join(store.RoleModerator)
			}
			if _, err := h.admit(store.RoleModerator); !errors.Is(err, roster.ErrFull) {
				t.Errorf("a moderator for whom nobody waits: %v", err)
			}
		})
	}
}
