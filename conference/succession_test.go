package conference

import (
	"testing"
	"time"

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

func TestCallersWhoStayAfterAFailedMergeAreHeard(t *testing.T) {
	for _, partly := range []bool{false, true} {
		hs := newHalls(t, "here", "home")
		here, home := hs.all[store.Place{Site: "a", Node: "here"}], store.Place{Site: "a", Node: "home"}
		stays, moves := hs.join("stays", "here", "here", 1, nil), hs.join("moves", "here", "here", 1, nil)
		if local := stays.seat.Conference(); partly {
			local.GoHome()
			hs.join("moves", "here", "home", 2, moves)
			local.StayLocal()
		} else {
			a := Admission{Room: here.room, Participant: moves.id, Kind: store.KindMain, Epoch: 2, From: moves.caller}
			attempt, err := here.host.Attend(a, home, nil)
			if err != nil {
				t.Fatal(err)
			}
			attempt.Detach()
		}
		stays.caller.branch.pruneViews(here.clock.Now().Add(oldViewLifetime))
		if m := stays.mode(); !m.Speaks || !m.Hears {
			t.Errorf("another caller has moved: %v; the mode is %+v", partly, m)
		}
	}
}

func TestALinkIsNotLostForLongerThanItsConferenceIsFollowed(t *testing.T) {
	hs := newHalls(t, "here", "home")
	hs.mute["home"]()
	w := hs.join("caller", "here", "home", 1, nil)
	b := w.caller.branch
	w.knows(t, "the link is silent", func(*roster.Roster) bool { return len(b.lines) == 1 && b.lines[0].Lost() > 100*time.Millisecond })
	hs.all[store.Place{Site: "a", Node: "here"}].clock.Advance(time.Microsecond)
	if got := w.caller.Apart(); got != time.Microsecond {
		t.Errorf("apart for %v", got)
	}
}
