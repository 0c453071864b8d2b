package conference

import (
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// maxSpokenRest is the longest remaining time that is worth saying in minutes.
const maxSpokenRest = 2 * time.Hour

// KeepsTimetables reports whether conferences may run outside their schedules. An older node would end one that fails over to it.
func (h *Host) KeepsTimetables() bool { return h.config.Timetables == nil || h.config.Timetables() }

// settings returns those of the room that the cluster supports.
func (c *Conference) settings() roster.Settings {
	s := roster.SettingsOf(*c.room)
	s.RunOver = s.RunOver && c.host.KeepsTimetables()
	return s
}

// timetables answers Query.Timetable. Remote conferences count while this node has callers in them, so a conference is found even while
// its focus is being replaced.
func (h *Host) timetables(room store.RoomID) (found []Running) {
	add := func(r *roster.Roster) {
		if r != nil && r.Len() > 0 && !r.Ended() {
			found = append(found, Running{Timetable: r.Timetable()})
		}
	}
	for _, of := range []roomUse{{room, store.KindMain, false}, {room, store.KindLocal, false}, {room, store.KindLocal, true}} {
		h.mu.Lock()
		c := h.rooms[of]
		h.mu.Unlock()
		if c != nil {
			c.mu.Lock()
			if !c.finished {
				add(c.roster)
			}
			c.mu.Unlock()
		}
	}
	for _, f := range h.followed(room) {
		f.branch.mu.Lock()
		add(f.view.roster)
		f.branch.mu.Unlock()
	}
	return found
}

// extendKey is Caller.act for the key that extends the conference. The command names the new end, so two moderators who press at once
// extend it once. The lock is held.
func (c *Caller) extendKey() *Command {
	switch r := c.view.roster; {
	case !offered(r, c.member(), store.ActionExtend):
		c.say(prompt.UnknownKey)
	case !c.branch.host.KeepsTimetables():
		c.say(prompt.CannotExtend)
	default:
		return &Command{Verb: Extend, Until: r.ClosesAt().Add(roster.ExtensionStep)}
	}
	return nil
}

// offerExtension tells the moderators which key extends the conference. The lock is held.
func (b *Branch) offerExtension() {
	if b.policy.Keys != KeysMenu || !b.host.KeepsTimetables() {
		return
	}
	for _, c := range b.callers {
		if c.member().Moderates() {
			c.play(c.voice.keys(c.keys.keys, func(a store.KeyAction) bool { return a.Action == store.ActionExtend }))
		}
	}
}

// announceExtension tells everybody, in all breakout rooms. The lock is held.
func (b *Branch) announceExtension(e roster.Event) {
	words := []prompt.ID{prompt.Extended}
	if rest := e.Until.Sub(e.At); rest > b.room.Schedule.Warning && rest <= maxSpokenRest { // a shorter rest gets its warning next
		words = append(words, b.announce.library.Ends(b.announce.language, e.At, e.Until)...)
	}
	b.playToAll(b.announce.say(words...)...)
}
