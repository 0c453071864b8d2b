package conference

import (
	"testing"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// Two callers of different nodes talk in private. No other node expects their audio, even when the conference moves and only one of them
// has rejoined.
func TestInPrivateAtTwoNodes(t *testing.T) {
	hs := newHalls(t, "1", "2", "3")
	one, two, three := hs.join("p1", "1", "1", 7, nil), hs.join("p2", "2", "1", 7, nil), hs.join("p3", "3", "1", 7, nil)
	if err := one.seat.Conference().Do(Command{Verb: Whisper, Participant: "p2", To: "p3", On: true, By: By{API: "test"}}); err != nil {
		t.Fatal(err)
	}
	for _, w := range []*remoteCaller{two, three} {
		w.knows(t, "two talk in private", func(r *roster.Roster) bool { return r.Member("p3") != nil && r.Member("p3").Whisper.To == "p2" })
	}
	private := func(when string) {
		t.Helper()
		if one.hearsRemote("p2") || one.hearsRemote("p3") || !two.hearsRemote("p3") || !three.hearsRemote("p2") {
			t.Errorf("%s: not those alone are expected who are to be heard", when)
		}
		for _, w := range []*remoteCaller{two, three} {
			if m := w.mode(); !m.Speaks || !m.Hears || !m.Whisper || m.To != nil || !m.Private {
				t.Errorf("%s: %s has %+v", when, w.id, m)
			}
		}
	}
	private("at first")
	next := hs.join("p2", "2", "3", 8, two)
	two.caller.Detach()
	two = next
	two.knows(t, "it is there", func(r *roster.Roster) bool { return r.Len() == 1 })
	private("when one goes on elsewhere")
	next = hs.join("p3", "3", "3", 8, three)
	three = next
	two.knows(t, "both are there", func(r *roster.Roster) bool { return r.Len() == 2 })
	private("when both do")
}

// A moderator uses DTMF to whisper to a participant with a raised hand, and then to talk to all.
func TestWhisperByKeys(t *testing.T) {
	h := newHall(t, nil)
	host, asks, other := h.join(store.RoleModerator), h.join(store.RoleSpeaker), h.join(store.RoleSpeaker)
	other.press("#2")
	if a := h.member(other).Whisper; a.To != "" {
		t.Errorf("a guest has %+v", a)
	}
	asks.press("*3")
	for _, c := range []struct {
		keys string
		want roster.Whisper
	}{{"#2", roster.Whisper{To: asks.id, Private: true}}, {"#2", roster.Whisper{}}, {"#3", roster.Whisper{To: other.id}}, {"#3", roster.Whisper{}}} {
		host.press(c.keys)
		if a := h.member(host).Whisper; a != c.want {
			t.Errorf("%s: %+v, want %+v", c.keys, a, c.want)
		}
	}
	if h.member(asks).HandRaised || h.member(asks).Whisper != (roster.Whisper{}) {
		t.Errorf("%+v", h.member(asks))
	}
}
