package conference

import (
	"errors"
	"slices"
	"testing"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

func withCaptions(mode store.CaptionMode) func(*Config, *Spec) {
	return func(c *Config, r *Spec) { c.Recognizes, r.Captions = true, mode }
}

func wantHearers(t *testing.T, h *Hearers, want ...store.ParticipantID) {
	t.Helper()
	var got []store.ParticipantID
	h.Update()
	for _, ids := range h.ByNode() {
		got = append(got, ids...)
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		t.Errorf("the caption goes to %v, and not to %v", got, want)
	}
}

func TestCaptionsReachOnlyThoseWhoHeard(t *testing.T) {
	h := newHall(t, withCaptions(store.CaptionsAlways))
	host, speaker := h.join(store.RoleModerator), h.join(store.RoleSpeaker)
	held, other := h.join(store.RoleSpeaker), h.join(store.RoleSpeaker)
	do := func(k Command) {
		t.Helper()
		k.By = (By{API: "test"})
		if host.seat.Conference().Do(k) != nil {
			t.Fatalf("refused: %+v", k)
		}
	}
	do(Command{Verb: SetLobby, On: true})
	waiting := h.join(store.RoleSpeaker)
	utterance := speaker.seat.Hearers()
	wantHearers(t, utterance, host.id, speaker.id, held.id, other.id)

	held.seat.Hold(true)
	do(Command{Verb: Admit, Participant: waiting.id})
	wantHearers(t, utterance, host.id, speaker.id, other.id)
	do(Command{Verb: Mute, Participant: speaker.id, On: true}) // the text comes after that
	wantHearers(t, utterance, host.id, speaker.id, other.id)

	do(Command{Verb: Whisper, Participant: host.id, To: other.id, On: true})
	wantHearers(t, waiting.seat.Hearers(), speaker.id, waiting.id)
	for _, silent := range []guest{host, other, speaker, held} {
		if silent.seat.Hearers() != nil {
			t.Errorf("%+v is captioned", h.member(silent))
		}
	}
}

func TestCaptionsStayInTheirBreakoutRoom(t *testing.T) {
	h := newHall(t, func(c *Config, r *Spec) {
		withCaptions(store.CaptionsAlways)(c, r)
		r.Interpretation = []string{"es"}
	})
	host, ann, bob, eve := h.join(store.RoleModerator), h.join(store.RoleSpeaker), h.join(store.RoleSpeaker), h.join(store.RoleSpeaker)
	do := func(k Command) {
		t.Helper()
		k.By = (By{API: "test"})
		if host.seat.Conference().Do(k) != nil {
			t.Fatalf("refused: %+v", k)
		}
	}
	do(Command{Verb: OpenBreakout, Breakout: roster.BreakoutPlan{Groups: 2}})
	for id, group := range map[store.ParticipantID]roster.Group{ann.id: 1, bob.id: 1, eve.id: 2} {
		do(Command{Verb: MoveTo, Participant: id, Group: group})
	}
	inRoom := ann.seat.Hearers()
	wantHearers(t, inRoom, ann.id, bob.id)
	wantHearers(t, host.seat.Hearers(), host.id)
	do(Command{Verb: Broadcast, Participant: host.id, On: true})
	broadcast := host.seat.Hearers()
	wantHearers(t, broadcast, host.id, ann.id, bob.id, eve.id)

	do(Command{Verb: CloseBreakout}) // before the text has come
	wantHearers(t, inRoom, ann.id, bob.id)
	if inRoom.Public() || !broadcast.Public() || !ann.seat.Hearers().Public() {
		t.Error("the transcript would not have just what the main room has heard")
	}
	do(Command{Verb: SetLanguage, Participant: eve.id, Language: "es", On: true})
	if eve.seat.Captioned() {
		t.Error("an interpreter is captioned in the floor's language")
	}
}

func TestCaptionsAreRefused(t *testing.T) {
	for _, c := range []struct {
		setup func(*Config, *Spec)
		role  store.Role
		on    bool
		want  error
	}{
		{func(_ *Config, r *Spec) { r.Captions = store.CaptionsAlways }, store.RoleModerator, true, ErrNoRecognizer},
		{withCaptions(store.CaptionsOff), store.RoleModerator, true, ErrNoCaptions},
		{withCaptions(store.CaptionsOnDemand), store.RoleSpeaker, true, roster.ErrForbidden},
		{withCaptions(store.CaptionsAlways), store.RoleModerator, false, roster.ErrForbidden},
	} {
		g := newHall(t, c.setup).join(c.role)
		err := g.seat.Conference().Do(Command{Verb: SetCaptions, On: c.on, By: By{Participant: g.id}})
		if !errors.Is(err, c.want) || !Refuses(err) || g.seat.Captioned() == c.on {
			t.Errorf("%v, and not %v", err, c.want)
		}
	}
}

// Captions continue while the callers move, one by one, to a focus that has no recognizer.
func TestCaptionsFollowAMove(t *testing.T) {
	hs := newHallsWith(t, withCaptions(store.CaptionsAlways), "1", "2", "3")
	hs.all[store.Place{Site: "a", Node: "3"}].host.config.Recognizes = false
	two, three := hs.join("p2", "2", "1", 7, nil), hs.join("p3", "3", "1", 7, nil)
	var run store.TranscriptID
	for _, w := range []*remoteCaller{two, three} {
		w.knows(t, "both are captioned", func(r *roster.Roster) bool {
			if c := r.Captions(); c != nil {
				run = c.Transcript
			}
			return r.Len() == 2
		})
	}
	next := hs.join("p2", "2", "3", 8, two)
	two.caller.Detach()
	next.knows(t, "the captions continue", func(r *roster.Roster) bool { return r.Captions() != nil && r.Captions().Transcript == run })
	wantHearers(t, next.caller.Hearers(), "p2", "p3")
	if at := next.caller.Hearers().ByNode()[store.Place{Site: "a", Node: "3"}]; !slices.Equal(at, []store.ParticipantID{"p3"}) {
		t.Errorf("at the other node: %v", at)
	}
}

func TestAnotherLanguageRestartsTheCaptions(t *testing.T) {
	c := newHall(t, withCaptions(store.CaptionsAlways)).join(store.RoleModerator).seat.Conference()
	start := func(language string) roster.Captions {
		if err := c.Do(Command{Verb: SetCaptions, On: true, Language: language, By: By{API: "test"}}); err != nil {
			t.Fatal(err)
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		return *c.roster.Captions()
	}
	first, same, french := start(""), start("EN"), start("fr")
	if same != first || french.Language != "fr" || french.Transcript == first.Transcript {
		t.Errorf("at first %+v, then %+v and %+v", first, same, french)
	}
}

func TestRoomWithoutItsCaptionsIsReported(t *testing.T) {
	missed := 0
	h := newHall(t, func(c *Config, r *Spec) {
		c.CaptionsMissed, r.Captions = func() { missed++ }, store.CaptionsAlways
	})
	h.join(store.RoleSpeaker)
	if missed != 1 {
		t.Errorf("reported %d times", missed)
	}
}
