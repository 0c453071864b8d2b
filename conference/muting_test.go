package conference

import (
	"testing"

	"github.com/conclave-voice/conclave/store"
)

// A room without a mute key must not leave a promoted listener muted for good.
func TestUnmuteRequestInARoomWithoutAMuteKey(t *testing.T) {
	h := newHall(t, func(_ *Config, r *Spec) { r.Keys = map[string]store.Action{"*1": store.ActionRaiseHand} })
	g := h.join(store.RoleListenOnly)
	if err := g.seat.Conference().Do(Command{Verb: SetRole, Participant: g.id, Role: store.RoleSpeaker, By: By{API: "desk"}}); err != nil {
		t.Fatal(err)
	}
	g.press("*1")
	if !h.member(g).Muted || !h.member(g).HandRaised {
		t.Errorf("*1 is the room's own key: %+v", h.member(g))
	}
	g.press("11")
	if h.member(g).Muted {
		t.Errorf("1 accepts, and then means nothing: %+v", h.member(g))
	}
}
