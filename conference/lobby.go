package conference

import (
	"slices"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// soundLobby plays the announcement for an event about a waiting guest, and reports whether it was one. The lock is held.
func (b *Branch) soundLobby(e roster.Event, gone map[store.ParticipantID]roster.Member) bool {
	switch {
	case e.Kind == roster.Joined && e.InLobby, e.Kind == roster.SentToLobby:
		if c := b.callers[e.Participant]; c != nil {
			c.say(prompt.InLobby)
		}
	case e.Kind == roster.Admitted:
		b.soundJoined(e.Participant)
	case e.Kind == roster.Left && gone[e.Participant].InLobby: // the others never heard it join
	default:
		return false
	}
	return true
}

// knock tells the moderators if another guest than before is next in the lobby. Guests further back are not announced, so that a
// crowd does not drown the conference. The lock is held.
func (b *Branch) knock(before store.ParticipantID) {
	v := b.last()
	if next, waits := v.roster.NextInLobby(); !waits || next == before || v.leaving {
		return
	}
	for _, c := range b.callers {
		c.announceLobby()
	}
}

// announceLobby tells a moderator who is next in the lobby, and how to admit that guest. The lock is held.
func (c *Caller) announceLobby() {
	next, waits := c.view.roster.NextInLobby()
	if !waits || !c.member().Moderates() {
		return
	}
	var name []mixer.Sound
	if recorded := c.branch.names[next]; recorded != nil {
		name = append(name, recorded)
	}
	how := c.voice.keys(c.keys.keys, func(a store.KeyAction) bool { return a.Action == store.ActionAdmit })
	c.play(slices.Concat(c.voice.say(prompt.GuestInLobby), name, how))
}

// decideLobby returns the command of a key that admits or denies the next guest. The lock is held.
func (c *Caller) decideLobby(verb Verb) *Command {
	next, waits := c.view.roster.NextInLobby()
	if !waits {
		c.say(prompt.UnknownKey)
		return nil
	}
	return &Command{Verb: verb, Participant: next}
}
