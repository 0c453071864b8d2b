package conference

import (
	"testing"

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
