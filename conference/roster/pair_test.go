package roster

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// When one party hangs up, the other's call ends. A lost party has some time to rejoin.
func TestBridgeEndsWithEitherParty(t *testing.T) {
	began := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		name  string
		does  func(r *Roster)
		after time.Duration // until the conference ends; 0: at once, -1: never
		cause store.ReleaseCause
	}{
		{"hangs up", func(r *Roster) { r.Leave(began, "b", store.CauseHangup, By{}) }, 0, store.CauseHangup},
		{"loses its node", func(r *Roster) { r.Leave(began, "b", store.CauseNodeFailure, By{}) }, peerTime, store.CausePeerLost},
		{"falls silent", func(r *Roster) { r.Leave(began, "b", store.CauseMediaTimeout, By{}) }, 0, ""},
		{"is ended by a stop", func(r *Roster) { r.Leave(began, "b", store.CauseShutdown, By{}) }, 0, ""},
		{"is reported lost", func(r *Roster) { r.LoseParty(began, "b", store.CausePeerLost) }, 0, ""},
		{"is reported lost after its seat", func(r *Roster) {
			r.Leave(began, "b", store.CauseNodeFailure, By{})
			r.LoseParty(began, "b", store.CausePeerLost)
		}, 0, ""},
		{"is reported lost after a transfer", func(r *Roster) {
			r.Leave(began, "b", store.CauseLeft, By{})
			r.LoseParty(began, "b", store.CausePeerLost)
			_, _ = r.Join(began, "c", store.RoleSpeaker, "c")
			r.LoseParty(began, "b", store.CausePeerLost)
		}, -1, ""},
		{"comes back", func(r *Roster) {
			r.Leave(began, "b", store.CauseMoved, By{})
			_, _ = r.Return(began.Add(returnTime/2), "b", "b", ParticipantState{Role: store.RoleSpeaker})
		}, -1, ""},
		{"both talk", func(*Roster) {}, -1, ""},
	} {
		r, _ := Start(began, Settings{Pair: true})
		for _, id := range []store.ParticipantID{"a", "b"} {
			if _, err := r.Join(began, id, store.RoleSpeaker, string(id)); err != nil {
				t.Fatal(err)
			}
		}
		c.does(r)
		var ended []Event
		after := time.Duration(0)
		for ; after < time.Minute && !r.Ended(); after += time.Second {
			ended = r.Tick(began.Add(after + time.Second))
		}
		if !r.Ended() {
			after = -1
		}
		if after != c.after || after > 0 && ended[len(ended)-1].Cause != c.cause {
			t.Errorf("%s: ended after %v by %v, want %v by %s", c.name, after, ended, c.after, c.cause)
		}
	}
}

// The waiting party learns why the other does not join. Nothing ends while the phone rings.
func TestSecondPartyNeverJoins(t *testing.T) {
	began := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	r, _ := Start(began, Settings{Pair: true})
	if _, err := r.Join(began, "a", store.RoleModerator, "a"); err != nil {
		t.Fatal(err)
	}
	if e := r.Tick(began.Add(time.Hour)); r.Ended() {
		t.Errorf("it has ended: %v", e)
	}
	if e := r.GiveUp(began.Add(time.Hour), store.CauseBusy); !r.Ended() || e[0].Cause != store.CauseBusy {
		t.Errorf("%v", e)
	}
}

func TestOnlyAPhonesHoldGivesTheOtherPartyMusic(t *testing.T) {
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	for _, bridge := range []bool{true, false} {
		r, _ := Start(now, Settings{Pair: bridge})
		for _, id := range []store.ParticipantID{"a", "b"} {
			if _, err := r.Join(now, id, store.RoleSpeaker, string(id)); err != nil {
				t.Fatal(err)
			}
		}
		want := func(when string, music store.ParticipantID) {
			t.Helper()
			for _, r := range []*Roster{r, Replay(r.Summary(now))} {
				for _, id := range []store.ParticipantID{"a", "b"} {
					if got := r.Mode(id).LeftOnHold; got != (bridge && id == music) {
						t.Errorf("%s, %s hears music: %v (in a bridge: %v)", when, id, got, bridge)
					}
				}
			}
		}
		r.SetHold(now, "a", true)
		want("while a holds", "b")
		r.SetHold(now, "b", true)
		want("while both hold", "")
		r.SetHold(now, "a", false)
		want("while b holds", "a")
		r.HoldByApplication(now, "b")
		want("while an application holds b", "")
		r.SetHold(now, "b", true)
		want("when b's phone holds too", "a")
		r.HoldByApplication(now, "b")
		r.SetHold(now, "b", false)
		if r.Member("b").OnHold {
			t.Error("the application's hold does not end")
		}
		want("at last", "")
	}
}

// The mode decides what a recording gets.
func TestAPartyWhomNobodyHearsIsSilent(t *testing.T) {
	for _, bridge := range []bool{true, false} {
		r, _ := Start(t0, Settings{Pair: bridge})
		join(t, r, t0, "a", store.RoleSpeaker)
		join(t, r, t0, "b", store.RoleSpeaker)
		want := func(when string, heard bool) {
			t.Helper()
			if got := r.Mode("b").Speaks; got != (heard || !bridge) {
				t.Errorf("%s, b speaks: %v (in a bridge: %v)", when, got, bridge)
			}
		}
		r.SetHold(t0, "a", true)
		want("while a holds", false)
		r.SetHold(t0, "a", false)
		want("afterwards", true)
		r.Leave(t0, "a", store.CauseLeft, By{})
		want("while a transfer rings", false)
		join(t, r, t0, "c", store.RoleSpeaker)
		want("with the target", true)
	}
}

func TestNoRingbackWhileThePeerIsLost(t *testing.T) {
	r, _ := Start(t0, Settings{Pair: true, Music: true})
	join(t, r, t0, "a", store.RoleSpeaker)
	if !r.Mode("a").Music {
		t.Error("the caller hears no ringback tone")
	}
	join(t, r, t0, "b", store.RoleSpeaker)
	r.Leave(t0, "a", store.CauseNodeFailure, By{})
	if r.Ended() || r.Mode("b").Music {
		t.Errorf("the bridge has ended: %v; b's mode is %+v", r.Ended(), r.Mode("b"))
	}
}
