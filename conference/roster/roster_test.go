package roster

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/conclave-voice/conclave/store"
)

var t0 = time.Date(2026, 1, 2, 15, 0, 0, 0, time.UTC)

const (
	ann store.ParticipantID = "ann"
	bob store.ParticipantID = "bob"
	cy  store.ParticipantID = "cy"
	dee store.ParticipantID = "dee"
)

func at(seconds int) time.Time { return t0.Add(time.Duration(seconds) * time.Second) }

func join(t *testing.T, r *Roster, now time.Time, id store.ParticipantID, role store.Role) {
	t.Helper()
	if _, err := r.Join(now, id, role, string(id)); err != nil {
		t.Fatalf("join %s: %v", id, err)
	}
}

// hearing writes who hears whom as "ann<bob,cy bob<ann …".
func hearing(r *Roster) string {
	text := ""
	for _, l := range r.Members() {
		text += string(l.ID) + "<"
		for _, s := range r.Members() {
			if r.Hears(l.ID, s.ID) {
				text += string(s.ID) + ","
			}
		}
		text += " "
	}
	return text
}

// Who hears whom, by role and mode.
func TestWhoHearsWhom(t *testing.T) {
	r, _ := Start(t0, Settings{})
	join(t, r, t0, ann, store.RoleModerator)
	join(t, r, t0, bob, store.RoleSpeaker)
	join(t, r, t0, cy, store.RoleListenOnly)
	check := func(what, want string) {
		t.Helper()
		if got := hearing(r); got != want {
			t.Errorf("%s:\n got %s\nwant %s", what, got, want)
		}
	}
	check("all as they came", "ann<bob, bob<ann, cy<ann,bob, ")
	r.SetMuted(t0, bob, true, By{Participant: bob})
	check("bob muted himself", "ann< bob<ann, cy<ann, ")
	r.SetMuted(t0, bob, false, By{Participant: bob})
	r.SetHold(t0, ann, true)
	check("ann holds", "ann< bob< cy<bob, ")
	r.SetHold(t0, ann, false)
	r.SetAllMuted(t0, true, By{Participant: ann})
	check("all muted", "ann< bob<ann, cy<ann, ")
	join(t, r, t0, dee, store.RoleSpeaker)
	check("dee comes into the muted conference", "ann< bob<ann, cy<ann, dee<ann, ")
	r.SetRole(t0, dee, store.RoleModerator, By{Participant: ann})
	check("dee is made a moderator", "ann<dee, bob<ann,dee, cy<ann,dee, dee<ann, ")
	r.SetAllMuted(t0, false, By{API: "desk"})
	check("all unmuted", "ann<bob,dee, bob<ann,dee, cy<ann,bob,dee, dee<ann,bob, ")
}

// Who hears whom during whispers.
func TestWhisper(t *testing.T) {
	r, _ := Start(t0, Settings{})
	join(t, r, t0, ann, store.RoleModerator)
	for _, id := range []store.ParticipantID{bob, cy, dee} {
		join(t, r, t0, id, store.RoleSpeaker)
	}
	check := func(what, want string) {
		t.Helper()
		if got := hearing(r); got != want {
			t.Errorf("%s:\n got %s\nwant %s", what, got, want)
		}
	}
	whisper := func(id store.ParticipantID, a Whisper, by By) {
		t.Helper()
		if _, err := r.SetWhisper(t0, id, a, by); err != nil {
			t.Errorf("%s talks to %+v: %v", id, a, err)
		}
	}
	key := By{Participant: ann}
	const all = "ann<bob,cy,dee, bob<ann,cy,dee, cy<ann,bob,dee, dee<ann,bob,cy, "
	whisper(ann, Whisper{To: bob}, key)
	check("ann coaches bob", "ann<bob,cy,dee, bob<ann,cy,dee, cy<bob,dee, dee<bob,cy, ")
	whisper(ann, Whisper{}, key)
	check("ann drops in", all)
	whisper(ann, Whisper{To: bob, Private: true}, key)
	check("ann and bob in private", "ann<bob, bob<ann, cy<dee, dee<cy, ")
	whisper(cy, Whisper{To: bob}, By{API: "desk"})
	check("cy coaches bob meanwhile", "ann<bob, bob<ann,cy, cy<dee, dee< ")
	whisper(cy, Whisper{}, By{Participant: cy})
	whisper(ann, Whisper{To: dee, Private: true}, key)
	check("ann goes on to dee", "ann<dee, bob<cy, cy<bob, dee<ann, ")
	r.SetMuted(t0, dee, true, By{Participant: dee})
	check("dee is muted", "ann< bob<cy, cy<bob, dee<ann, ")
	r.SetMuted(t0, dee, false, By{Participant: dee})
	whisper(dee, Whisper{}, By{Participant: dee})
	check("dee goes back to all, ann with it", all)
	for _, c := range []struct {
		id   store.ParticipantID
		to   store.ParticipantID
		by   By
		want error
	}{{bob, cy, By{Participant: bob}, ErrForbidden}, {ann, ann, key, ErrWhisperToSelf}, {ann, "nobody", key, ErrNotIn}} {
		if _, err := r.SetWhisper(t0, c.id, Whisper{To: c.to}, c.by); !errors.Is(err, c.want) {
			t.Errorf("%s to %s: %v, want %v", c.id, c.to, err, c.want)
		}
	}
}

// A whisper to a member who has left does not become public. A lost listener may rejoin and hear it.
func TestWhisperListenerHasLeft(t *testing.T) {
	for _, c := range []struct {
		cause store.ReleaseCause
		after int // seconds until ann is back with the others
	}{{store.CauseHangup, 0}, {store.CauseNodeFailure, 10}} {
		r, _ := Start(t0, Settings{})
		join(t, r, t0, ann, store.RoleModerator)
		join(t, r, t0, bob, store.RoleSpeaker)
		join(t, r, t0, cy, store.RoleSpeaker)
		if _, err := r.SetWhisper(t0, ann, Whisper{To: bob, Private: true}, By{Participant: ann}); err != nil {
			t.Fatal(err)
		}
		st, _ := r.StateOf(bob)
		r.Leave(at(1), bob, c.cause, By{})
		for s := 1; s < 1+c.after; s++ {
			r.Tick(at(s))
			if hearing(r) != "ann< cy< " {
				t.Errorf("%s, second %d: %s", c.cause, s, hearing(r))
			}
		}
		r.Tick(at(1 + c.after))
		if hearing(r) != "ann<cy, cy< " || !r.Member(ann).Muted {
			t.Errorf("%s: %s", c.cause, hearing(r))
		}
		if c.after == 0 {
			continue
		}
		r, _ = Start(at(5), Settings{})
		join(t, r, at(5), cy, store.RoleSpeaker)
		if _, err := r.Return(at(6), bob, "", st); err != nil {
			t.Fatal(err)
		}
		if hearing(r) != "bob< cy< " {
			t.Errorf("bob is back before ann: %s", hearing(r))
		}
		// She has ended the talk meanwhile.
		if _, err := r.Return(at(7), ann, "", ParticipantState{Role: store.RoleModerator}); err != nil {
			t.Fatal(err)
		}
		if hearing(r) != "bob<cy,ann, cy<ann, ann<cy, " || !r.Member(bob).Muted {
			t.Errorf("ann is back, and talks to all: %s", hearing(r))
		}
	}
}

// Guests wait with music until a moderator is in.
func TestModeratedRoomWaits(t *testing.T) {
	r, _ := Start(t0, Settings{Moderated: true, Music: true})
	join(t, r, t0, bob, store.RoleSpeaker)
	join(t, r, t0, cy, store.RoleSpeaker)
	if r.Hears(bob, cy) || r.Mode(bob) != (Mode{Music: true}) {
		t.Errorf("guests are not waiting: %+v", r.Mode(bob))
	}
	join(t, r, at(5), ann, store.RoleModerator)
	if !r.Hears(bob, cy) || r.Mode(bob).Music || !r.Member(ann).Owner {
		t.Error("the moderator's coming did not open the conference")
	}
}

// The end after the last moderator has gone, and what prevents it.
func TestEndOfModeratedConference(t *testing.T) {
	settings := Settings{Moderated: true, EndGrace: 30 * time.Second, LostGrace: time.Minute}
	begin := func(t *testing.T, s Settings) *Roster {
		r, _ := Start(t0, s)
		join(t, r, t0, ann, store.RoleModerator)
		join(t, r, t0, bob, store.RoleSpeaker)
		return r
	}
	t.Run("ends after the grace", func(t *testing.T) {
		r := begin(t, settings)
		r.Leave(at(10), ann, store.CauseHangup, By{Participant: ann})
		if ev := r.Tick(at(39)); ev != nil || r.Ended() {
			t.Fatalf("ended early: %v", ev)
		}
		r.Tick(at(40))
		if !r.Ended() {
			t.Error("did not end")
		}
	})
	t.Run("a moderator who comes back prevents it", func(t *testing.T) {
		r := begin(t, settings)
		r.Leave(at(10), ann, store.CauseHangup, By{Participant: ann})
		join(t, r, at(20), cy, store.RoleModerator)
		r.Tick(at(100))
		if r.Ended() || !r.Member(cy).Owner {
			t.Error("ended, or the new moderator does not own it")
		}
	})
	t.Run("another moderator prevents it", func(t *testing.T) {
		r := begin(t, settings)
		r.SetRole(t0, bob, store.RoleModerator, By{Participant: ann})
		r.Leave(at(10), ann, store.CauseHangup, By{Participant: ann})
		r.Tick(at(100))
		if r.Ended() || !r.Member(bob).Owner {
			t.Error("ended, or ownership was not passed on")
		}
	})
	t.Run("one who is lost has a grace of its own", func(t *testing.T) {
		r := begin(t, settings)
		r.Leave(at(10), ann, store.CauseLost, By{})
		r.Tick(at(69))
		if r.Ended() {
			t.Fatal("ended by the wrong grace")
		}
		r.Tick(at(70))
		if !r.Ended() {
			t.Error("did not end")
		}
	})
	// The state of guests who rejoin from a lost conference.
	guest := ParticipantState{Role: store.RoleSpeaker, Open: true}
	t.Run("a cut has parted the guests from it", func(t *testing.T) {
		r, _ := Start(t0, settings)
		r.Return(at(0), bob, "", guest)
		r.Return(at(1), cy, "", guest)
		if ev := r.Tick(at(9)); ev != nil {
			t.Errorf("an end is scheduled while the moderator may come back: %v", ev)
		}
		r.Tick(at(59))
		if r.Ended() {
			t.Fatal("ended early")
		}
		r.Tick(at(60))
		if !r.Ended() {
			t.Error("did not end")
		}
	})
	t.Run("it comes back with the guests", func(t *testing.T) {
		r, _ := Start(t0, settings)
		r.Return(at(0), bob, "", guest)
		r.Return(at(1), ann, "", ParticipantState{Role: store.RoleModerator, Open: true})
		if ev := r.Tick(at(1e6)); ev != nil {
			t.Errorf("%v", ev)
		}
	})
	t.Run("the end that was scheduled comes where the conference goes on", func(t *testing.T) {
		old := begin(t, settings)
		old.Leave(at(10), ann, store.CauseHangup, By{Participant: ann})
		st, _ := old.StateOf(bob)
		r, _ := Start(at(20), settings)
		r.Return(at(20), bob, "", st)
		r.Tick(at(39))
		if r.Ended() {
			t.Fatal("ended early")
		}
		r.Tick(at(40))
		if !r.Ended() {
			t.Error("did not end")
		}
	})
	t.Run("losing one ends nothing where the room says so", func(t *testing.T) {
		r := begin(t, Settings{Moderated: true})
		r.Leave(at(10), ann, store.CauseNodeFailure, By{})
		r.Tick(at(1e6))
		if r.Ended() {
			t.Error("a partition ended the conference")
		}
	})
	t.Run("without a grace it ends at once", func(t *testing.T) {
		r := begin(t, Settings{Moderated: true})
		r.Leave(at(10), ann, store.CauseHangup, By{})
		if !r.Ended() {
			t.Error("did not end")
		}
	})
}

// Lock, limit, and who may do what.
func TestRefusals(t *testing.T) {
	r, _ := Start(t0, Settings{MaxParticipants: 3})
	join(t, r, t0, ann, store.RoleModerator)
	join(t, r, t0, bob, store.RoleSpeaker)
	r.SetLocked(t0, true, By{Participant: ann})
	if _, err := r.Join(t0, cy, store.RoleSpeaker, ""); !errors.Is(err, ErrLocked) {
		t.Errorf("join a locked conference: %v", err)
	}
	join(t, r, t0, dee, store.RoleModerator)
	if _, err := r.Join(t0, cy, store.RoleModerator, ""); !errors.Is(err, ErrFull) {
		t.Errorf("join a full conference: %v", err)
	}
	if _, err := r.End(t0, By{Participant: bob}); !errors.Is(err, ErrForbidden) {
		t.Errorf("a guest ends the conference: %v", err)
	}
	r.SetMuted(t0, bob, true, By{Participant: ann})
	if _, err := r.SetMuted(t0, bob, false, By{Participant: bob}); !errors.Is(err, ErrHardMuted) {
		t.Errorf("bob outweighs the moderator: %v", err)
	}
	if _, err := r.Eject(t0, cy, By{API: "desk"}); !errors.Is(err, ErrNotIn) {
		t.Errorf("eject nobody: %v", err)
	}
}

// Invariants: there is one owner while there is a moderator, the history reproduces the state, waiting members hear nobody, and an ended
// conference stays ended.
func TestInvariantsUnderRandomCommands(t *testing.T) {
	ids := []store.ParticipantID{ann, bob, cy, dee}
	roles := []store.Role{store.RoleModerator, store.RoleSpeaker, store.RoleListenOnly}
	rapid.Check(t, func(t *rapid.T) {
		r, history := Start(t0, Settings{
			Moderated: rapid.Bool().Draw(t, "moderated"),
			EndGrace:  rapid.SampledFrom([]time.Duration{0, 10 * time.Second}).Draw(t, "endGrace"),
			LostGrace: rapid.SampledFrom([]time.Duration{0, 20 * time.Second}).Draw(t, "lostGrace"),
		})
		now := t0
		for i := range rapid.IntRange(1, 60).Draw(t, "steps") {
			now = now.Add(time.Duration(rapid.IntRange(0, 15).Draw(t, "seconds")) * time.Second)
			id, other := rapid.SampledFrom(ids).Draw(t, "id"), rapid.SampledFrom(ids).Draw(t, "other")
			on, by := rapid.Bool().Draw(t, "on"), By{Participant: other}
			var events []Event
			switch rapid.IntRange(0, 12).Draw(t, "command") {
			case 0, 1, 2:
				events, _ = r.Join(now, id, rapid.SampledFrom(roles).Draw(t, "role"), "")
			case 3:
				cause := rapid.SampledFrom([]store.ReleaseCause{store.CauseHangup, store.CauseLost}).Draw(t, "cause")
				events = r.Leave(now, id, cause, by)
			case 4:
				events, _ = r.SetMuted(now, id, on, by)
			case 5:
				events, _ = r.SetAllMuted(now, on, by)
			case 6:
				events, _ = r.SetLocked(now, on, by)
			case 7:
				events, _ = r.SetRole(now, id, rapid.SampledFrom(roles).Draw(t, "role"), by)
			case 8:
				events = r.SetHold(now, id, on)
			case 9:
				events, _ = r.Eject(now, id, by)
			case 10:
				events = r.Tick(now)
			case 11, 12:
				to := rapid.SampledFrom(append(ids, "")).Draw(t, "to")
				events, _ = r.SetWhisper(now, id, Whisper{To: to, Private: on && to != ""}, by)
			}
			history = append(history, events...)
			owners := 0
			for _, m := range r.Members() {
				if m.Owner {
					owners++
					if !m.Moderates() {
						t.Fatalf("step %d: %s owns but does not moderate", i, m.ID)
					}
				}
			}
			if want := min(r.Moderators(), 1); owners != want {
				t.Fatalf("step %d: %d owners, %d moderators", i, owners, r.Moderators())
			}
			for _, l := range r.Members() {
				for _, s := range r.Members() {
					if s.Whisper.To != "" && s.Whisper.To != l.ID && r.Hears(l.ID, s.ID) {
						t.Fatalf("step %d: %s hears what %s says to %s alone", i, l.ID, s.ID, s.Whisper.To)
					}
				}
			}
			if !r.Open() && r.Moderators() > 0 {
				t.Fatalf("step %d: waiting although a moderator is in", i)
			}
			if r.Ended() && len(events) > 0 && events[len(events)-1].Kind != Ended {
				t.Fatalf("step %d: %v after the end", i, events)
			}
		}
		if again := Replay(recorded(t, history)); !reflect.DeepEqual(again, r) {
			t.Fatalf("the history gives another state:\n%s\n%s", dump(again), dump(r))
		}
		if summed := seen(Replay(recorded(t, r.Summary(now)))); summed != seen(r) {
			t.Fatalf("the summary gives another state:\n%s\n%s", summed, seen(r))
		}
	})
}

// seen returns a conference's observable state.
func seen(r *Roster) string {
	text := fmt.Sprint(r.Locked(), r.AllMuted(), r.Open(), r.Ended(), r.EndAt(), r.Recording(), hearing(r))
	for _, m := range r.Members() {
		text += fmt.Sprintf("\n  %+v", *m)
	}
	return text
}

// recorded passes the events through JSON, as the store does.
func recorded(t *rapid.T, events []Event) []Event {
	var list []Event
	for _, e := range events {
		b, err := json.Marshal(e)
		if err != nil {
			t.Fatal(err)
		}
		back := Event{Kind: e.Kind, At: e.At, Participant: e.Participant, By: e.By}
		if err := json.Unmarshal(b, &back); err != nil {
			t.Fatal(err)
		}
		list = append(list, back)
	}
	return list
}

func dump(r *Roster) string {
	text := fmt.Sprintf("%+v", *r)
	for _, m := range r.members {
		text += fmt.Sprintf("\n  %+v", *m)
	}
	return text
}

// Rejoining restores the state of the participant and of the conference, and the history shows it.
func TestReturn(t *testing.T) {
	now := time.Unix(1000, 0)
	before, _ := Start(now, Settings{Moderated: true, MaxParticipants: 2})
	join := func(id store.ParticipantID, role store.Role) {
		t.Helper()
		if _, err := before.Join(now, id, role, "caller "+string(id)); err != nil {
			t.Fatal(err)
		}
	}
	join("host", store.RoleModerator)
	join("guest", store.RoleSpeaker)
	_, _ = before.SetAllMuted(now, true, By{Participant: "host"})
	_, _ = before.SetLocked(now, true, By{Participant: "host"})
	_, _ = before.SetMuted(now, "host", true, By{Participant: "host"})

	after, history := Start(now, Settings{Moderated: true, MaxParticipants: 2})
	for _, id := range []store.ParticipantID{"guest", "host"} { // the moderator is late
		st, _ := before.StateOf(id)
		events, err := after.Return(now, id, "caller "+string(id), st)
		if err != nil {
			t.Fatal(err)
		}
		history = append(history, events...)
		if again, _ := after.Return(now, id, "", st); again != nil {
			t.Errorf("%s returned twice: %v", id, again)
		}
	}
	for _, r := range []*Roster{after, Replay(history)} {
		for _, id := range []store.ParticipantID{"host", "guest"} {
			was, _ := before.StateOf(id)
			if is, in := r.StateOf(id); !in || is != was {
				t.Errorf("%s has %+v, had %+v", id, is, was)
			}
			if r.Mode(id) != before.Mode(id) {
				t.Errorf("%s: %+v, was %+v", id, r.Mode(id), before.Mode(id))
			}
		}
		if err := r.Admits(store.RoleSpeaker); err != ErrLocked {
			t.Errorf("a stranger: %v", err)
		}
	}
	// A member unmuted after a mute-all stays unmuted, whoever rejoins later.
	st := ParticipantState{Role: store.RoleSpeaker, AllMuted: true, Open: true}
	third, _ := Start(now, Settings{})
	_, _ = third.Return(now, "unmuted", "", st)
	st.MutedByModerator = true
	_, _ = third.Return(now, "muted", "", st)
	if !third.Mode("unmuted").Speaks || third.Mode("muted").Speaks {
		t.Error("who was unmuted is not the one who speaks")
	}
}

// A moderator rejoins first after a partition, and mutes all. That includes members who rejoin later.
func TestMuteAllReachesWhoReturnsLater(t *testing.T) {
	now := time.Unix(1000, 0)
	r, _ := Start(now, Settings{})
	_, _ = r.Return(now, "host", "", ParticipantState{Role: store.RoleModerator})
	_, _ = r.SetAllMuted(now, true, By{Participant: "host"})
	for id, st := range map[store.ParticipantID]ParticipantState{
		"guest":            {Role: store.RoleSpeaker},
		"second host":      {Role: store.RoleModerator},
		"allowed to speak": {Role: store.RoleSpeaker, AllMuted: true},
	} {
		if _, err := r.Return(now, id, "", st); err != nil || r.Member(id).MutedByModerator != (id == "guest") {
			t.Errorf("%s: %+v, %v", id, r.Member(id), err)
		}
	}
}

// The partition was so short that the main conference has kept the seats. Changes made in the local one still apply.
func TestBridgeAfterAShortCut(t *testing.T) {
	now := time.Unix(1000, 0)
	for name, st := range map[string]ParticipantState{
		"muted itself":    {Role: store.RoleSpeaker, Muted: true},
		"muted by a host": {Role: store.RoleSpeaker, MutedByModerator: true},
		"all muted":       {Role: store.RoleSpeaker, AllMuted: true},
		"made a listener": {Role: store.RoleListenOnly},
		"talks aside":     {Role: store.RoleSpeaker, Whisper: Whisper{To: "other", Private: true}},
	} {
		r, _ := Start(now, Settings{})
		_, _ = r.Join(now, "other", store.RoleSpeaker, "")
		_, _ = r.Join(now, "guest", store.RoleSpeaker, "")
		st.Bridged, st.Locked = true, true
		if _, err := r.Return(now, "guest", "", st); err != nil || r.Mode("guest").Speaks || !r.Locked() || r.Len() != 2 {
			t.Errorf("%s: %+v, locked %v, %v", name, r.Member("guest"), r.Locked(), err)
		}
	}
}
