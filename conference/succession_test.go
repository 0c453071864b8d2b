package conference

import (
	"testing"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// expects reports whether a caller's node mixes the audio of another node's caller for it.
func (w *remoteCaller) expects(other *remoteCaller) bool {
	b := w.caller.branch
	b.mu.Lock()
	defer b.mu.Unlock()
	_, heard := b.remoteSpeakers[other.id]
	return heard
}

// The focus is lost, and a newcomer is the first of its node in the next conference. A caller who follows still hears one
// who has not followed yet. When that one has come and gone, it counts no more.
func TestNewcomerIsFirstInTheNextConference(t *testing.T) {
	for _, next := range []string{"here", "there"} {
		t.Run(next, func(t *testing.T) {
			hs := newHalls(t, "lost", "here", "there")
			near, far := hs.join("near", "here", "lost", 1, nil), hs.join("far", "there", "lost", 1, nil)
			near.knows(t, "both are in", func(r *roster.Roster) bool { return r.Len() == 2 })
			hs.join("new", "here", next, 2, nil)
			near = hs.join("near", "here", next, 2, near)
			if !near.expects(far) {
				t.Error("a caller who is on its way is not heard")
			}
			far = hs.join("far", "there", next, 2, far)
			near.knows(t, "all are in", func(r *roster.Roster) bool { return r.Len() == 3 })
			far.seat.Leave(store.CauseHangup)
			near.knows(t, "one has left", func(r *roster.Roster) bool { return r.Len() == 2 })
			if near.expects(far) {
				t.Error("a caller who has left counts as a speaker")
			}
		})
	}
}

// A call fails over by a checkpoint from before its join. Its next node has attached it when it learns that the old seat is lost.
func TestACallerOutlastsItsSeatAtAnotherNode(t *testing.T) {
	hs := newHalls(t, "focus", "old", "next")
	witness, old := hs.join("witness", "next", "focus", 1, nil), hs.join("callee", "old", "focus", 1, nil)
	witness.knows(t, "both are in", func(r *roster.Roster) bool { return r.Len() == 2 })
	focus, next := store.Place{Site: "a", Node: "focus"}, hs.all[store.Place{Site: "a", Node: "next"}]
	a := Admission{Room: hs.all[focus].room, Role: store.RoleSpeaker, Participant: old.id, Kind: store.KindMain, Epoch: 1}
	caller, err := next.host.Attend(a, focus, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer caller.Detach()
	old.caller.Detach()
	caller.Attach(old.port, nil)
	old.seat.Leave(store.CauseMoved)
	witness.knows(t, "the old seat is gone", func(r *roster.Roster) bool { return r.Len() == 1 })
	if !caller.Attached() {
		t.Error("the caller is out of the mixer")
	}
}
