package conference

import (
	"cmp"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// announcer speaks one language.
type announcer struct {
	library  *prompt.Library
	language string
}

// in returns an announcer for another language, or for the same if language is empty.
func (a announcer) in(language string) announcer {
	a.language = cmp.Or(language, a.language)
	return a
}

// say returns the sounds of prompts.
func (a announcer) say(ids ...prompt.ID) []mixer.Sound {
	list := make([]mixer.Sound, len(ids))
	for i, id := range ids {
		list[i] = a.library.Recording(a.language, id)
	}
	return list
}

func (a announcer) music() mixer.Sound { return a.library.MusicRecording() }

// count returns the announcement of the number of participants, including the listener.
func (a announcer) count(n int) []mixer.Sound {
	switch n {
	case 1:
		return a.say(prompt.FirstIn)
	case 2:
		return a.say(prompt.OneOther)
	}
	return a.say(a.library.Count(a.language, n)...)
}

// Farewell returns the prompts for a participant who is released with this cause.
func Farewell(cause store.ReleaseCause) []prompt.ID {
	switch cause {
	case store.CauseEjected:
		return []prompt.ID{prompt.Ejected}
	case store.CauseEnded, store.CauseClosed:
		return []prompt.ID{prompt.ConferenceEnded}
	case store.CauseFunds:
		return []prompt.ID{prompt.FundsEnded}
	case store.CauseLeft, store.CauseAlone:
		return []prompt.ID{prompt.Goodbye}
	case store.CauseShutdown, store.CauseOutage:
		return []prompt.ID{prompt.ServiceError}
	case store.CauseBusy, store.CauseDeclined:
		return []prompt.ID{prompt.CalledBusy}
	case store.CauseNoAnswer:
		return []prompt.ID{prompt.CalledNoAnswer}
	case store.CauseNoNumber:
		return []prompt.ID{prompt.CalledNoNumber}
	case store.CauseRefused:
		return []prompt.ID{prompt.NotCallable}
	}
	return nil
}

// sound announces an event to the participants that it concerns. gone holds the members who have left. The lock is held, and the event has
// been applied.
func (b *Branch) sound(e roster.Event, gone map[store.ParticipantID]roster.Member) {
	if b.isSilent(e) || b.soundLobby(e, gone) {
		return
	}
	if m, left := gone[e.Participant]; e.Kind == roster.Joined && e.Program || e.Kind == roster.Left && left && m.Program {
		b.soundProgram(e.Kind == roster.Joined)
		return
	}
	switch e.Kind {
	case roster.Joined:
		b.soundJoined(e.Participant)
	case roster.Left:
		if m, was := gone[e.Participant]; was {
			b.soundLeft(m, e.Cause)
		}
	case roster.Opened, roster.EndCancelled:
		b.playTo(func(m *roster.Member) bool { return !m.Moderates() && !m.InLobby }, prompt.ModeratorArrived)
	case roster.EndScheduled:
		b.playToAll(b.announce.say(prompt.ModeratorLeft)...)
	case roster.ClosingSoon:
		b.playToAll(b.announce.say(b.announce.library.Ends(b.announce.language, e.At, e.Until)...)...)
	case roster.ExtensionOffered:
		b.offerExtension()
	case roster.Extended:
		b.announceExtension(e)
	case roster.RecordingStarted, roster.RecordingStopped, roster.RecordingFailed:
		b.soundRecording(e)
	case roster.BreakoutEnding:
		b.playToAll(b.announce.say(prompt.BreakoutEnding)...)
	case roster.StayAsked, roster.StayConfirmed, roster.StayWithdrawn:
		b.soundQuestion(e)
	case roster.HelpRequested:
		b.announceHelp(e)
	case roster.CaptionsStarted, roster.CaptionsStopped:
		b.soundCaptions(e.Kind == roster.CaptionsStarted)
	case roster.AllMuted:
		b.playToAll(b.announce.say(prompt.AllMuted)...)
	case roster.AllUnmuted:
		b.playToAll(b.announce.say(prompt.AllUnmuted)...)
	case roster.Locked:
		b.playToAll(b.announce.say(prompt.Locked)...)
	case roster.Unlocked:
		b.playToAll(b.announce.say(prompt.Unlocked)...)
	case roster.WhisperEnded:
		if m, c := b.last().roster.Member(e.Participant), b.callers[e.Participant]; m != nil && c != nil && m.Whisper.To == "" && !m.Muted {
			c.say(prompt.AllHearYou)
		}
	case roster.UnmuteRequested:
		if c := b.callers[e.Participant]; c != nil {
			c.say(append([]prompt.ID{prompt.UnmuteRequested}, c.voice.library.Keys(c.keys.unmuteKey())...)...)
		}
	case roster.ModUnmuted:
		if m, c := b.last().roster.Member(e.Participant), b.callers[e.Participant]; m != nil && c != nil && !m.Muted {
			c.say(prompt.UnmutedByModerator)
		}
	default:
		if id, ok := personalPrompt(e); ok {
			if c := b.callers[e.Participant]; c != nil {
				c.say(id)
			}
		}
	}
}

// personalPrompt returns the prompt for the participant whom an event is about.
func personalPrompt(e roster.Event) (prompt.ID, bool) {
	switch e.Kind {
	case roster.Muted:
		return prompt.Muted, true
	case roster.Unmuted:
		return prompt.Unmuted, true
	case roster.ModMuted:
		return prompt.MutedByModerator, true
	case roster.HandRaised:
		return prompt.HandRaised, true
	case roster.HandLowered:
		return prompt.HandLowered, true
	case roster.WhisperStarted:
		return prompt.InPrivate, true
	case roster.RoleChanged:
		switch e.Role {
		case store.RoleModerator:
			return prompt.ModeratorNow, true
		case store.RoleListenOnly:
			return prompt.ListenOnly, true
		}
	}
	return "", false
}

// soundJoined announces and welcomes a participant who has joined.
func (b *Branch) soundJoined(id store.ParticipantID) {
	if !b.policy.EntrySounds {
		return
	}
	b.playToRoom(0, b.entrySounds(b.room.EntrySound, id, cmp.Or(prompt.ID(b.room.Prompts.Join), prompt.ToneJoin), prompt.HasJoined)...)
	c, r := b.callers[id], b.last().roster
	m := r.Member(id)
	if r.Present() == 2 { // the first one may still be listening to the room's greeting
		for _, other := range b.callers {
			other.port.Withdraw(other.voice.say(prompt.FirstIn)[0])
		}
	}
	if welcome := b.room.Prompts.Welcome; c != nil && welcome != "" {
		c.say(prompt.ID(welcome))
	}
	if c == nil || m == nil || !b.policy.Announce {
		return // another node mixes it, or an application controls its prompts
	}
	if name := prompt.RoomName(string(b.room.ID)); c.voice.library.Has(c.voice.language, name) {
		c.say(name)
	}
	switch {
	case !r.Open() && !m.Moderates():
		c.say(prompt.WaitingModerator)
	case r.Present() == 1:
		c.say(prompt.FirstIn)
	case b.room.AnnounceCount:
		c.play(c.voice.count(r.Present()))
	}
	if m.Role == store.RoleListenOnly {
		c.say(prompt.ListenOnly)
	}
	if m.MutedByModerator {
		c.say(prompt.MutedByModerator)
	}
	c.announceLobby()
}

// soundLeft announces a participant who has left.
func (b *Branch) soundLeft(m roster.Member, cause store.ReleaseCause) {
	b.playToRoom(m.Group, b.entrySounds(b.room.ExitSound, m.ID, cmp.Or(prompt.ID(b.room.Prompts.Leave), prompt.ToneLeave), prompt.HasLeft)...)
	if m.Moderates() && b.room.Moderated && b.policy.Announce && b.last().roster.Moderators() == 0 && lostWithout(*b.room, cause) {
		b.playToAll(b.announce.say(prompt.ModeratorLost)...)
	}
}

// lostWithout reports whether the conference continues without a lost moderator.
func lostWithout(r Spec, cause store.ReleaseCause) bool {
	return r.LostGrace == 0 && roster.Lost(cause)
}

// entrySounds returns the announcement of a join or a leave. A participant without a recorded name gets the tone.
func (b *Branch) entrySounds(how store.EntrySound, id store.ParticipantID, tone, sentence prompt.ID) []mixer.Sound {
	switch {
	case how == store.SoundNone:
		return nil
	case how == store.SoundName && b.names[id] != nil:
		return append([]mixer.Sound{b.names[id]}, b.announce.say(sentence)...)
	default:
		return b.announce.say(tone)
	}
}

// playToAll plays sounds to all listeners. Participants in a private talk do not hear the mix.
func (b *Branch) playToAll(sounds ...mixer.Sound) {
	b.mixer.Announce(sounds...)
	for _, c := range b.callers {
		if m := b.mode(c.id); m.Hears && m.Whisper.Private {
			c.play(sounds)
		}
	}
}

// playTo plays prompts to selected participants.
func (b *Branch) playTo(whom func(*roster.Member) bool, prompts ...prompt.ID) {
	for _, m := range b.last().roster.Members() {
		if c := b.callers[m.ID]; c != nil && whom(m) {
			c.say(prompts...)
		}
	}
}
