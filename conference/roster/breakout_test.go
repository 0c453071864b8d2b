package roster

import (
	"errors"
	"reflect"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/conclave-voice/conclave/store"
)

var desk = By{API: "desk"}

// class is a conference of the moderator ann and the guests bob, cy and dee.
type class struct {
	*Roster
	t *testing.T
}

func newClass(t *testing.T) class {
	r, _ := Start(t0, Settings{Languages: []string{"es", "pt-BR"}})
	join(t, r, t0, ann, store.RoleModerator)
	for _, id := range []store.ParticipantID{bob, cy, dee} {
		join(t, r, t0, id, store.RoleSpeaker)
	}
	return class{r, t}
}

func (c class) must(_ []Event, err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c class) check(what, want string) {
	c.t.Helper()
	if hearing(c.Roster) != want {
		c.t.Errorf("%s:\n got %s\nwant %s", what, hearing(c.Roster), want)
	}
}

// successor returns the conference to which some members go after a failover or a partition.
func (c class) successor(ids ...store.ParticipantID) class {
	r, _ := Start(t0, c.settings)
	next := class{r, c.t}
	next.take(c, false, ids...)
	return next
}

func (c class) take(from class, bridged bool, ids ...store.ParticipantID) {
	for _, id := range ids {
		st, _ := from.StateOf(id)
		st.Bridged = bridged
		c.must(c.Return(at(1), id, string(id), st))
	}
}

const (
	together = "ann<bob,cy,dee, bob<ann,cy,dee, cy<ann,bob,dee, dee<ann,bob,cy, "
	inTwo    = "ann< bob<dee, cy< dee<bob, "
)

var twoRooms = BreakoutPlan{Groups: 2, Distribute: true}

func TestBreakoutRooms(t *testing.T) {
	c, key := newClass(t), By{Participant: ann}
	c.must(c.OpenBreakout(t0, twoRooms, key))
	c.check("distributed", inTwo)
	if events, _ := c.OpenBreakout(at(1), twoRooms, key); len(events) > 0 {
		t.Errorf("the same command again: %+v", events)
	}
	c.must(c.AskForHelp(t0, cy, true))
	c.must(c.MoveTo(t0, ann, c.NextVisit(0), key))
	c.check("ann visits who has asked", "ann<cy, bob<dee, cy<ann, dee<bob, ")
	if c.Member(cy).NeedsHelp || c.NextVisit(2) != 0 || c.NextVisit(0) != 1 {
		t.Errorf("%+v; next are %d and %d", c.Member(cy), c.NextVisit(2), c.NextVisit(0))
	}
	c.must(c.SetBroadcast(t0, ann, true, key))
	c.check("ann speaks to all", "ann<cy, bob<ann,dee, cy<ann, dee<ann,bob, ")
	c.must(c.MoveTo(t0, ann, 1, key))
	c.check("which ends when she moves on", "ann<bob,dee, bob<ann,dee, cy< dee<ann,bob, ")
	c.must(c.MoveTo(t0, bob, 0, By{Participant: bob}))
	c.must(c.OpenBreakout(t0, BreakoutPlan{Groups: 1}, key))
	c.check("bob has left room 1, and room 2 is gone", "ann<dee, bob<cy, cy<bob, dee<ann, ")
	c.must(c.CloseBreakout(t0, key))
	c.check("recalled", together)
}

func TestBreakoutRefusals(t *testing.T) {
	c, guest := newClass(t), By{Participant: bob}
	c.must(c.JoinAs(t0, "stream", store.RoleSpeaker, "", Traits{Program: true}))
	refused := func(want error) func([]Event, error) {
		return func(events []Event, err error) {
			t.Helper()
			if !errors.Is(err, want) || len(events) > 0 {
				t.Errorf("%v with %d events, want %v", err, len(events), want)
			}
		}
	}
	refused(ErrForbidden)(c.OpenBreakout(t0, twoRooms, guest))
	refused(ErrNoGroup)(c.OpenBreakout(t0, BreakoutPlan{Groups: MaxGroups + 1}, desk))
	refused(ErrNoGroup)(c.MoveTo(t0, bob, 1, desk))
	refused(ErrNoGroup)(c.SetBroadcast(t0, ann, true, desk))
	refused(ErrNoGroup)(c.AskForHelp(t0, bob, true))
	c.must(c.OpenBreakout(t0, twoRooms, desk))
	refused(ErrForbidden)(c.MoveTo(t0, bob, 2, guest))
	refused(ErrForbidden)(c.MoveTo(t0, cy, 0, guest))
	refused(ErrForbidden)(c.CloseBreakout(t0, guest))
	refused(ErrForbidden)(c.SetBroadcast(t0, bob, true, guest))
	refused(ErrUnsuitable)(c.SetBroadcast(t0, bob, true, desk))
	refused(ErrUnsuitable)(c.MoveTo(t0, "stream", 1, desk))
	refused(ErrUnsuitable)(c.SetWhisper(t0, bob, Whisper{To: cy}, desk))
	c.must(c.MoveTo(t0, ann, 1, desk))
	refused(ErrUnsuitable)(c.SetBroadcast(t0, ann, true, desk))

	refused(ErrNoLanguage)(c.SetLanguage(t0, bob, "fr", false, guest))
	refused(ErrNoLanguage)(c.SetLanguage(t0, bob, "", true, desk))
	refused(ErrForbidden)(c.SetLanguage(t0, bob, "es", true, guest))
	refused(ErrForbidden)(c.SetLanguage(t0, cy, "es", false, guest))
	refused(ErrUnsuitable)(c.SetLanguage(t0, "stream", "es", true, desk))
}

func TestBreakoutTimerOutlivesAFailover(t *testing.T) {
	c := newClass(t)
	c.must(c.OpenBreakout(t0, BreakoutPlan{Groups: 2, Distribute: true, Timer: new(5 * time.Minute)}, desk))
	c = c.successor(ann, bob, cy, dee)
	var got []string
	for second := range 400 {
		for _, e := range c.Tick(at(second)) {
			got = append(got, e.At.Sub(t0).String()+" "+string(e.Kind))
		}
	}
	if want := []string{"4m0s breakout-ending", "5m0s breakout-closed"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
	c.check("after the timer", together)
}

func TestAWhisperDoesNotCrossRooms(t *testing.T) {
	c := newClass(t)
	c.must(c.SetWhisper(t0, ann, Whisper{To: bob, Private: true}, desk))
	c.must(c.OpenBreakout(t0, twoRooms, desk))
	c.check("both are muted", "ann< bob<dee, cy< dee< ")
}

func TestBreakoutRoomsThroughAPartition(t *testing.T) {
	const parted = "ann< bob< cy< dee< "
	for name, test := range map[string]struct {
		during func(main, local class)
		want   string
	}{
		"nothing changes":  {func(_, _ class) {}, inTwo},
		"the local closes": {func(_, l class) { l.must(l.CloseBreakout(t0, desk)) }, "ann<cy,dee, bob< cy<ann,dee, dee<ann,cy, "},
		"the main closes":  {func(m, _ class) { m.must(m.CloseBreakout(t0, desk)) }, "ann<bob, bob<ann, cy<ann,bob, dee<ann,bob, "},
		"the main opens others": {func(m, _ class) {
			m.must(m.CloseBreakout(t0, desk))
			m.must(m.OpenBreakout(at(1), twoRooms, desk))
		}, "ann< bob< cy<ann, dee<ann, "},
		"only the local has rooms": {func(m, l class) {
			m.must(m.CloseBreakout(t0, desk))
			l.must(l.CloseBreakout(t0, desk))
			l.must(l.OpenBreakout(at(1), BreakoutPlan{Groups: 1, Distribute: true}, desk))
		}, "ann<bob, bob<ann, cy<dee, dee<cy, "},
	} {
		t.Run(name, func(t *testing.T) {
			main := newClass(t)
			main.must(main.OpenBreakout(t0, twoRooms, desk))
			local := main.successor(cy, dee)
			main.Leave(t0, cy, store.CauseLost, By{})
			main.Leave(t0, dee, store.CauseLost, By{})
			if got := hearing(main.Roster) + hearing(local.Roster); got != parted {
				t.Errorf("during the partition: %s", got)
			}
			test.during(main, local)
			main.take(local, true, cy, dee)
			main.check("merged", test.want)
		})
	}
}

// The main conference still has the seats, in the main room. It must not let that room hear them.
func TestBreakoutRoomsOfAShortPartition(t *testing.T) {
	main := newClass(t)
	local := main.successor(cy, dee)
	local.must(local.OpenBreakout(t0, BreakoutPlan{Groups: 1, Distribute: true}, desk))
	st, _ := local.StateOf(cy)
	if !main.Misplaces(main.Member(cy), st) {
		t.Error("cy would be heard before the main conference knows of its room")
	}
	main.take(local, true, cy, dee)
	main.check("merged", "ann<bob, bob<ann, cy<dee, dee<cy, ")
	if main.Misplaces(main.Member(cy), st) {
		t.Error("cy stays silenced")
	}
}

func TestInterpreters(t *testing.T) {
	c := newClass(t)
	unmute := func(id store.ParticipantID) { c.must(c.SetMuted(t0, id, false, By{Participant: id})) }
	c.must(c.SetAllMuted(t0, true, desk))
	c.must(c.SetLanguage(t0, bob, "ES", true, desk))
	c.must(c.SetLanguage(t0, dee, c.NextLanguage(""), false, By{Participant: dee}))
	c.check("a new interpreter is muted", "ann< bob<ann, cy<ann, dee<ann, ")
	unmute(bob)
	c.check("mute-all spares it", "ann< bob<ann, cy<ann, dee<ann,bob, ")
	c.must(c.SetLanguage(t0, cy, "es", true, desk))
	c.check("its colleague follows it", "ann< bob<ann, cy<ann,bob, dee<ann,bob, ")
	unmute(cy)
	const secondTurn = "ann< bob<ann,cy, cy<ann, dee<ann,cy, "
	c.check("and takes the turn", secondTurn)
	c.successor(ann, bob, cy, dee).check("after a failover", secondTurn)
	c.must(c.SetAllMuted(t0, false, desk))
	c.must(c.SetLanguage(t0, cy, "", false, desk))
	c.check("a former interpreter is muted", "ann<dee, bob<ann,dee, cy<ann,dee, dee<ann, ")

	for language, want := range map[string]string{"es": "es", "es-MX": "es", "pt": "pt-BR", "en": "", "": ""} {
		if got := c.ChannelFor(language); got != want {
			t.Errorf("a caller in %q gets the channel %q, want %q", language, got, want)
		}
	}
}

// Whatever is commanded, rooms and channels stay apart, and history, snapshot and failover keep them.
func TestPlacementUnderRandomCommands(t *testing.T) {
	ids := []store.ParticipantID{ann, bob, cy, dee}
	roles := []store.Role{store.RoleModerator, store.RoleSpeaker, store.RoleListenOnly}
	settings := Settings{Languages: []string{"es", "fr"}}
	rapid.Check(t, func(t *rapid.T) {
		r, history := Start(t0, settings)
		for i := range rapid.IntRange(1, 80).Draw(t, "steps") {
			id, other := rapid.SampledFrom(ids).Draw(t, "id"), rapid.SampledFrom(ids).Draw(t, "other")
			now, on, n := at(20*i), rapid.Bool().Draw(t, "on"), rapid.IntRange(0, 2).Draw(t, "n")
			by := rapid.SampledFrom([]By{desk, {Participant: id}}).Draw(t, "by")
			var events []Event
			switch rapid.IntRange(0, 12).Draw(t, "command") {
			case 0, 1:
				events, _ = r.Join(now, id, roles[n], "")
			case 2:
				timer := time.Duration(n) * 2 * time.Minute
				events, _ = r.OpenBreakout(now, BreakoutPlan{Groups: n + 1, Distribute: on, Timer: &timer}, by)
			case 3:
				events, _ = r.CloseBreakout(now, by)
			case 4, 5:
				events, _ = r.MoveTo(now, id, Group(n), by)
			case 6:
				events, _ = r.SetBroadcast(now, id, on, by)
			case 7:
				events, _ = r.SetLanguage(now, id, []string{"", "es", "fr"}[n], on, by)
			case 8:
				events, _ = r.SetMuted(now, id, false, by)
			case 9:
				events, _ = r.SetRole(now, id, roles[n], by)
			case 10:
				events, _ = r.SetWhisper(now, id, Whisper{To: other}, by)
			case 11:
				events, _ = r.AskForHelp(now, id, on)
			case 12:
				events = r.Tick(now)
			}
			history = append(history, events...)
			checkApart(t, r)
		}
		if again := Replay(recorded(t, history)); !reflect.DeepEqual(again, r) {
			t.Fatalf("the history gives another state:\n%s\n%s", dump(again), dump(r))
		}
		if summed := Replay(recorded(t, r.Summary(t0))); seen(summed) != seen(r) || summed.Breakout() != r.Breakout() {
			t.Fatalf("the summary gives another state:\n%s\n%s", dump(summed), dump(r))
		}
		next, _ := Start(t0, settings)
		for _, m := range r.Members() {
			st, _ := r.StateOf(m.ID)
			if _, err := next.Return(t0, m.ID, "", st); err != nil {
				t.Fatal(err)
			}
			checkApart(t, next)
		}
		if hearing(next) != hearing(r) {
			t.Fatalf("a failover gives another state:\n%s\n%s", dump(next), dump(r))
		}
	})
}

func checkApart(t *rapid.T, r *Roster) {
	for _, l := range r.Members() {
		if l.Group > r.Breakout().Groups || l.Broadcasts && (!l.Moderates() || !r.Breakout().Open()) {
			t.Fatalf("%+v in %+v", l, r.Breakout())
		}
		for _, s := range r.Members() {
			onAir := s.Interprets && s.Group == 0 && s.Whisper.To == ""
			if r.Hears(l.ID, s.ID) && !s.Broadcasts && (s.Group != l.Group || onAir && s.Language != l.Language) {
				t.Fatalf("%+v hears %+v", l, s)
			}
		}
	}
}
