package roster

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/conclave-voice/conclave/store"
)

// Whatever others do, and wherever the conference moves, a member who has muted itself or has only listened is not heard until it unmutes
// itself.
func TestOnlyItsOwnerOpensAMicrophone(t *testing.T) {
	roles := rapid.SampledFrom([]store.Role{store.RoleModerator, store.RoleSpeaker, store.RoleListenOnly})
	rapid.Check(t, func(t *rapid.T) {
		r, _ := Start(t0, Settings{})
		r.Join(t0, ann, store.RoleModerator, "")
		r.Join(t0, bob, roles.Draw(t, "role"), "")
		closed := false
		for i := range 40 {
			on := rapid.Bool().Draw(t, "on")
			other := rapid.SampledFrom([]By{{Participant: ann}, {API: "desk"}}).Draw(t, "by")
			closed = closed || r.Member(bob).Role == store.RoleListenOnly
			var events []Event
			before := Replay(r.Summary(t0))
			switch rapid.IntRange(0, 6).Draw(t, "command") {
			case 0:
				if _, err := r.SetMuted(t0, bob, on, By{Participant: bob}); err == nil {
					closed = on
				}
			case 1:
				events, _ = r.SetMuted(t0, bob, on, other)
			case 2:
				events, _ = r.SetAllMuted(t0, on, other)
			case 3:
				events, _ = r.SetMutedByApplication(t0, bob, on)
			case 4:
				events, _ = r.SetRole(t0, bob, roles.Draw(t, "role"), other)
			case 5:
				events, _ = r.MuteSoftly(t0, bob, other)
				closed = true
			case 6:
				r = Replay(recorded(t, r.Summary(t0)))
			}
			for _, e := range events {
				before.Follow([]Event{e})
				if closed && before.Mode(bob).Speaks {
					t.Fatalf("step %d: bob is heard after %s, without his consent", i, e.Kind)
				}
			}
			if closed && r.Mode(bob).Speaks {
				t.Fatalf("step %d: bob is heard without his consent", i)
			}
		}
	})
}

func TestUnmuteRequests(t *testing.T) {
	desk, self := By{API: "desk"}, By{Participant: bob}
	r, _ := Start(t0, Settings{})
	join(t, r, t0, bob, store.RoleListenOnly)
	check := func(what string, heard, asked bool) {
		t.Helper()
		if r.Mode(bob).Speaks != heard || r.Member(bob).UnmuteRequested != asked {
			t.Errorf("%s: %+v", what, r.Member(bob))
		}
	}
	r.SetRole(t0, bob, store.RoleSpeaker, desk)
	check("a listener is promoted", false, true)
	r.SetMuted(t0, bob, true, self)
	check("he declines", false, false)
	r.SetMuted(t0, bob, false, desk)
	check("he is asked again", false, true)
	r.SetMuted(t0, bob, true, desk)
	check("a moderator's mute withdraws the request", false, false)
	r.SetMuted(t0, bob, false, desk)
	r.SetMuted(t0, bob, false, self)
	check("he accepts", true, false)
	r.SetMuted(t0, bob, true, desk)
	r.SetMuted(t0, bob, false, desk)
	check("a moderator lifts a moderator's mute", true, false)
	join(t, r, t0, cy, store.RoleSpeaker)
	r.MuteSoftly(t0, bob, By{Participant: cy})
	check("a guest cannot mute him", true, false)
	r.MuteSoftly(t0, bob, desk)
	check("a soft mute", false, false)
	r.SetMuted(t0, bob, false, self)
	check("he undoes it", true, false)
	r.SetMutedByApplication(t0, bob, true)
	check("an application mutes", false, false)
	r.SetMutedByApplication(t0, bob, false)
	check("and lifts its own mute", true, false)

	r, _ = Start(t0, Settings{Made: true})
	join(t, r, t0, bob, store.RoleSpeaker)
	r.SetMuted(t0, bob, true, self) // as joinMuted does
	r.SetMutedByApplication(t0, bob, false)
	check("in an application's conference, where callers have no mute key", true, false)
}
