package conference

import (
	"errors"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/recording"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/dtmf"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// Key handles a DTMF digit of the participant: '0' to '9', '*' or '#'.
func (c *Caller) Key(digit byte) {
	if c.answerByKey(digit) {
		return
	}
	if want := c.press(digit); want != nil {
		c.Submit(*want)
	}
}

// submit sends the conference a command from the participant.
func (c *Caller) submit(k Command) error { return c.sendCommand(c.by(k)) }

// by makes the participant the sender of a command, and its default target.
func (c *Caller) by(k Command) Command {
	k.By = By{Participant: c.id}
	if k.Participant == "" {
		k.Participant = c.id
	}
	return k
}

// Refused plays the prompt that explains why a key's command failed. It does nothing if err is nil.
func (c *Caller) Refused(err error) {
	switch {
	case errors.Is(err, roster.ErrHardMuted):
		c.Say(prompt.MutedByModerator)
	case errors.Is(err, roster.ErrNoEnd), errors.Is(err, roster.ErrOverlong):
		c.Say(prompt.CannotExtend)
	case errors.Is(err, roster.ErrForbidden), errors.Is(err, roster.ErrNoRecording), errors.Is(err, ErrNoRecorder),
		errors.Is(err, ErrOldNode), errors.Is(err, recording.ErrNoOpus), errors.Is(err, roster.ErrNoGroup):
		c.Say(prompt.UnknownKey)
	}
}

// press performs a key's action if it concerns only the participant, and otherwise returns its command.
func (c *Caller) press(digit byte) *Command {
	b := c.branch
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.callers[c.id] != c {
		return nil
	}
	switch b.policy.Keys {
	case KeysPassThrough:
		if passed := c.port.Passed(dtmf.Digit(digit)); passed {
			return nil
		}
		return new(c.by(Command{Verb: PassKey, Digit: digit}))
	case KeysIgnored:
		if b.policy.FromCall && talksToOne(c.view.roster, c.id) && !c.port.Passed(dtmf.Digit(digit)) {
			return new(c.by(Command{Verb: PassKey, Digit: digit}))
		}
		return nil
	}
	now := b.host.config.Clock.Now().UTC()
	if c.dialling.takes(now) {
		if c.dialling.breakout {
			return c.enterBreakout(now, digit)
		}
		c.dial(now, digit)
		return nil
	}
	action, known := store.ActionMuteSelf, true
	if !c.member().UnmuteRequested || !c.keys.accepts(now, digit) {
		action, known = c.keys.press(now, digit)
	}
	if action != store.ActionUnassigned {
		c.stopListing()
	}
	if !known {
		c.say(prompt.UnknownKey)
	}
	want := c.act(now, action)
	if want != nil {
		*want = c.by(*want)
		if action == store.ActionMuteSelf { // does not wait for the focus, which may be another node
			c.mutes, c.unmutes = want.On, !want.On
			c.port.SetMode(b.modeOf(c))
		}
	}
	return want
}

// member returns the caller's roster entry, or its initial state until the roster update arrives. The lock is held.
func (c *Caller) member() *roster.Member {
	if m := c.view.roster.Member(c.id); m != nil {
		return m
	}
	m := &roster.Member{Role: c.role}
	if had := c.priorState; had != nil {
		m.Muted, m.MutedByModerator, m.HandRaised, m.Whisper = had.Muted && !c.unmutes, had.MutedByModerator, had.HandRaised, had.Whisper
		m.Placement = had.Placement
	}
	return m
}

// act is press with the lock held, for a key that is complete.
func (c *Caller) act(now time.Time, action store.Action) *Command {
	r, me := c.view.roster, c.member()
	switch action {
	case store.ActionMuteSelf:
		return &Command{Verb: Mute, On: !me.Muted && !me.MutedByModerator && !c.mutes}
	case store.ActionRaiseHand:
		return &Command{Verb: RaiseHand, On: !me.HandRaised}
	case store.ActionLeave:
		return &Command{Verb: Leave}
	case store.ActionMuteAll:
		return &Command{Verb: MuteAll, On: !r.AllMuted()}
	case store.ActionLock:
		return &Command{Verb: Lock, On: !r.Locked()}
	case store.ActionEjectLast:
		if id, ok := r.LastGuest(); ok {
			return &Command{Verb: Eject, Participant: id, On: true}
		}
	case store.ActionExtend:
		return c.extendKey()
	case store.ActionEnd:
		return &Command{Verb: End}
	case store.ActionRecord:
		if r.Recording().On() {
			return &Command{Verb: StopRecording}
		}
		return &Command{Verb: Record}
	case store.ActionPrivate, store.ActionCoach:
		if me.Whisper.To != "" {
			return &Command{Verb: Whisper}
		}
		if id, ok := r.DefaultWhisperTarget(c.id); ok {
			return &Command{Verb: Whisper, To: id, On: action == store.ActionPrivate}
		}
	case store.ActionCount:
		if me.InLobby {
			c.say(prompt.InLobby)
			return nil
		}
		c.play(c.voice.count(max(r.PresentIn(me.Group), 1)))
	case store.ActionAdmit:
		return c.decideLobby(Admit)
	case store.ActionDeny:
		return c.decideLobby(Deny)
	case store.ActionBreakout, store.ActionVisit, store.ActionBroadcast, store.ActionHelp, store.ActionLanguage:
		return c.placementKey(now, action)
	case store.ActionHearLouder:
		c.turn(&c.hearVolume, +1)
	case store.ActionHearSofter:
		c.turn(&c.hearVolume, -1)
	case store.ActionSpeakLouder:
		c.turn(&c.speak, +1)
	case store.ActionSpeakSofter:
		c.turn(&c.speak, -1)
	case store.ActionCallOut:
		if !me.Moderates() || c.branch.host.config.CallOut == nil {
			c.say(prompt.UnknownKey)
			return nil
		}
		c.say(prompt.EnterNumber)
		c.dialling = dialling{until: now.Add(firstDigitTime)}
	case store.ActionListKeys:
		listed := menuFor(me.Moderates(), r.LobbyOn())
		c.play(c.voice.keys(c.keys.keys, func(a store.KeyAction) bool { return listed(a) && offered(r, me, a.Action) }))
		c.listing = true
	}
	return nil
}

// turn changes one of the participant's volumes by a step.
func (c *Caller) turn(volume *int, by int) {
	*volume = min(max(*volume+by, mixer.MinVolume), mixer.MaxVolume)
	c.port.SetVolumes(c.hearVolume, c.speak)
	c.say(prompt.ToneBeep)
}

// menuFor selects the actions that are of use to a participant.
func menuFor(moderator, lobbyOn bool) func(store.KeyAction) bool {
	return func(a store.KeyAction) bool {
		ofLobby := a.Action == store.ActionAdmit || a.Action == store.ActionDeny
		return (moderator || !a.Moderator) && (lobbyOn || !ofLobby)
	}
}

// keys returns the spoken menu of a room's keys.
func (a announcer) keys(keys map[string]store.Action, listed func(store.KeyAction) bool) []mixer.Sound {
	var list []mixer.Sound
	for _, item := range store.KeyActions() {
		if item.Prompt == "" || !listed(item) {
			continue
		}
		for _, key := range keysOf(keys, item.Action) {
			list = append(list, a.say(append([]prompt.ID{prompt.ID(item.Prompt)}, a.library.Keys(key)...)...)...)
		}
	}
	return list
}

// keysOf returns the keys of an action, in a stable order.
func keysOf(keys map[string]store.Action, action store.Action) []string {
	var list []string
	for key, a := range keys {
		if a == action {
			list = append(list, key)
		}
	}
	slices.Sort(list)
	return list
}
