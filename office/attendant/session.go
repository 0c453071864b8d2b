package attendant

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/hairpin"
	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

const (
	// A caller goes to the fallback after so many timeouts, or so many digits that have led nowhere.
	maxTimeouts = 2
	maxFailures = 5
	// pause precedes each prompt. At the start of a call it leaves time for the caller's audio to be connected.
	pause = mixer.Pause(700 * time.Millisecond)
)

// Saved is the application's share of a checkpoint. Its JSON is the format between nodes.
type Saved struct {
	InMenu state `json:"InMenu,omitzero"`
}

type state struct {
	Timeouts int               `json:"Timeouts,omitzero"`
	Failures int               `json:"Failures,omitzero"`
	Transfer *hairpin.Transfer `json:"Transfer,omitempty"` // nil while the caller chooses
	// FallsBack is set if the transfer is to the fallback, after which nothing is left to try.
	FallsBack bool `json:"FallsBack,omitzero"`
}

// session is the call.App of one call.
type session struct {
	call.NopPart
	call      *call.Call
	directory directory.Directory
	state     state
	group     store.Group // as of the last greeting
	tag       int         // of the current sounds; 0 before Start
	deadline  time.Time   // for a digit; zero unless the greeting is over
}

func (s *session) Save() any      { return Saved{InMenu: s.state} }
func (s *session) Due() time.Time { return s.deadline }

func (s *session) Start() {
	if s.state.Transfer != nil {
		s.play(prompt.ToneRings)
		return
	}
	s.greet()
}

func (s *session) Handle(e call.Event) bool {
	if _, releasing := e.(call.Releasing); releasing { // the farewell would wait for the end of the greeting
		s.call.Audio.Stop()
		s.deadline = time.Time{}
	}
	if s.tag == 0 || !s.call.Active() {
		return false
	}
	switch e := e.(type) {
	case call.DTMF:
		s.choose(string(rune(e.Digit)))
	case call.Tick:
		s.tick(e.Now)
	case call.Played:
		if e.Tag == s.tag {
			s.played()
		}
	}
	return false
}

// play replaces the current sounds.
func (s *session) play(ids ...prompt.ID) {
	audio := &s.call.Audio
	var sounds []mixer.Sound
	for _, sound := range audio.Prompts(ids...) {
		sounds = append(sounds, pause, sound)
	}
	s.tag, s.deadline = audio.NewTag(), time.Time{}
	audio.Stop()
	audio.Play(s.tag, sounds...)
}

// greet plays the greeting after some prompts, unless the caller has had enough tries.
func (s *session) greet(before ...prompt.ID) {
	c := s.call
	ctx, cancel := c.Node.StoreContext(context.Background())
	defer cancel()
	if group, err := s.directory.Group(ctx, c.Target.CustomerID, c.Target.Feature.Argument); err == nil {
		s.group = group
	}
	switch {
	case s.group.Menu == nil:
		c.Step("menu", call.Failed, "it cannot be read, or has been removed")
		c.Release(store.CauseError, prompt.ServiceError)
	case s.state.Timeouts >= maxTimeouts || s.state.Failures >= maxFailures:
		s.fallBack()
	default:
		s.play(append(before, s.greeting())...)
	}
}

// greeting returns a beep if the customer's is missing. Callers who know the menu can still choose, and the others reach the fallback.
func (s *session) greeting() prompt.ID {
	c, id := s.call, prompt.ID(s.group.Menu.Greeting)
	c.Audio.Fetch(c.Target.CustomerID, id)
	if !c.Audio.Library().Has(c.Audio.Language(), id) {
		c.Log().Warn("the greeting of a menu is missing", "menu", s.group.Name, "prompt", id)
		return prompt.ToneBeep
	}
	return id
}

func (s *session) played() {
	switch {
	case s.state.Transfer != nil:
		s.play(prompt.ToneRings)
	case len(s.group.Menu.Choices) == 0:
		s.fallBack()
	default:
		s.deadline = s.call.Now().Add(s.group.Menu.Wait())
	}
}

func (s *session) choose(digit string) {
	if s.state.Transfer != nil || len(s.group.Menu.Choices) == 0 {
		return
	}
	switch to := s.group.Menu.Choices[digit]; to {
	case "":
		s.state.Failures++
		s.greet(prompt.UnknownKey)
	case s.group.Name:
		s.greet()
	default:
		s.call.Step("menu", call.OK, "key "+digit+": "+to)
		s.transfer(to, 0)
	}
}

// fallBack passes the call's hops on, which each hairpin halves. So a loop ends unless the caller keeps it going by its choices.
func (s *session) fallBack() {
	switch c, to := s.call, s.group.Fallback; {
	case to == "" && len(s.group.Menu.Choices) == 0:
		c.Release(store.CauseLeft)
	case to == "":
		c.Release(store.CauseNoInput, prompt.Goodbye)
	case c.Party.Hops <= 0:
		s.giveUp("the call was passed on too often")
	default:
		c.Step("fallback", "begun", to)
		s.state.FallsBack = true
		s.transfer(to, c.Party.Hops)
	}
}

func (s *session) transfer(to string, hops int) {
	now := s.call.Now()
	s.state.Transfer = hairpin.NewTransfer(to, s.group.AccountID, now)
	s.state.Transfer.Hops = hops
	s.play(prompt.ToneRings)
	s.tick(now)
}

func (s *session) tick(now time.Time) {
	if !s.deadline.IsZero() && !now.Before(s.deadline) {
		s.state.Timeouts++
		s.greet()
	}
	if s.state.Transfer == nil {
		return
	}
	failed := s.state.Transfer.Watch(s.call, now)
	switch {
	case failed && s.state.FallsBack:
		s.giveUp("the fallback has not answered")
	case failed:
		s.call.Step("menu", call.Failed, s.state.Transfer.To+" has not answered")
		s.state = state{Failures: s.state.Failures + 1}
		s.call.Failover.Save()
		s.greet(prompt.CalledNoAnswer)
	}
}

func (s *session) giveUp(why string) {
	s.call.Step("menu", call.Failed, why)
	s.call.Release(store.CauseNoAnswer, prompt.CalledNoAnswer, prompt.Goodbye)
}
