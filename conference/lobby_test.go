package conference

import (
	"errors"
	"sync/atomic"
	"testing"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

func TestLobbyByKeys(t *testing.T) {
	h := newHall(t, func(_ *Config, r *store.Room) { r.Lobby = true })
	host, first, second := h.join(store.RoleModerator), h.join(store.RoleSpeaker), h.join(store.RoleSpeaker)
	if first.press("#4"); !h.member(first).InLobby {
		t.Error("a guest has admitted itself")
	}
	if host.press("#4"); h.member(first).InLobby || !h.member(second).InLobby {
		t.Errorf("%+v, %+v", h.member(first), h.member(second))
	}
	host.press("#5")
	if r := second.released(t); r.Cause != store.CauseEjected {
		t.Errorf("%+v", r)
	}
}

func TestLobbyIsALockBesideOlderNodes(t *testing.T) {
	var older atomic.Bool
	h := newHall(t, func(c *Config, _ *store.Room) {
		c.Meetings = func() error {
			if older.Load() {
				return errors.New("node x is old")
			}
			return nil
		}
	})
	host := h.join(store.RoleModerator)
	c, on := host.seat.Conference(), Command{Verb: SetLobby, On: true, By: By{Participant: host.id}}
	if err := c.Do(on); err != nil {
		t.Fatal(err)
	}
	waiting := h.join(store.RoleSpeaker)
	older.Store(true)
	if _, err := h.admit(store.RoleSpeaker); !errors.Is(err, roster.ErrLocked) {
		t.Errorf("a new guest: %v", err)
	}
	if err := c.Do(on); !errors.Is(err, ErrOldNode) {
		t.Errorf("switching the lobby on: %v", err)
	}
	h.join(store.RoleModerator)
	c.tick()
	if r := waiting.released(t); r.Cause != store.CauseEjected {
		t.Errorf("%+v", r)
	}
}
