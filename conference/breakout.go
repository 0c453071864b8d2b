package conference

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// placementKey is Caller.act for the keys of breakout rooms and languages. The lock is held.
func (c *Caller) placementKey(now time.Time, action store.Action) *Command {
	r, me := c.view.roster, c.member()
	switch {
	case !offered(r, me, action):
		c.say(prompt.UnknownKey)
	case action == store.ActionLanguage:
		return &Command{Verb: SetLanguage, Language: r.NextLanguage(me.Language)}
	case action == store.ActionHelp:
		return &Command{Verb: AskForHelp, On: !me.NeedsHelp}
	case action == store.ActionVisit:
		return &Command{Verb: MoveTo, Group: r.NextVisit(me.Group)}
	case action == store.ActionBroadcast:
		return &Command{Verb: Broadcast, On: !me.Broadcasts}
	case r.Breakout().Open():
		return &Command{Verb: CloseBreakout}
	default:
		c.say(prompt.EnterBreakoutCount)
		c.dialling = dialling{until: now.Add(firstDigitTime), breakout: true}
	}
	return nil
}

// offered reports whether a key is of use to a member now. It is true for the keys that always are.
func offered(r *roster.Roster, m *roster.Member, action store.Action) bool {
	switch action {
	case store.ActionBreakout:
		return m.Moderates()
	case store.ActionVisit, store.ActionBroadcast:
		return m.Moderates() && r.Breakout().Open()
	case store.ActionExtend:
		return m.Moderates() && !r.ClosesAt().IsZero()
	case store.ActionHelp:
		return m.Group != 0
	case store.ActionLanguage:
		return len(r.Languages()) > 0 && !m.Interprets && m.Group == 0
	}
	return true
}

// enterBreakout takes a digit of a moderator's plan for breakout rooms, and returns the command after the last. The lock is held.
func (c *Caller) enterBreakout(now time.Time, digit byte) *Command {
	d := &c.dialling
	if len(d.digits) == 0 {
		c.port.Stop()
	}
	if digit != '#' {
		d.digits, d.until = append(d.digits[:min(len(d.digits), maxDialled)], digit), now.Add(nextDigitTime)
		return nil
	}
	plan, valid := parseBreakout(string(d.digits))
	*d = (dialling{})
	if !valid {
		c.say(prompt.UnknownKey)
		return nil
	}
	return new(c.by(Command{Verb: OpenBreakout, Breakout: plan}))
}

// parseBreakout reads "3" as three rooms, and "3*10" as three rooms for ten minutes.
func parseBreakout(digits string) (plan roster.BreakoutPlan, valid bool) {
	rooms, minutes, timed := strings.Cut(digits, "*")
	plan.Distribute = true
	plan.Groups, _ = strconv.Atoi(rooms) // what is no small number is no valid plan either
	if timed {
		n, err := strconv.ParseUint(minutes, 10, 16)
		if err != nil {
			return plan, false
		}
		plan.Timer = new(time.Duration(n) * time.Minute)
	}
	return plan, plan.Valid()
}

// announcePlacement tells a caller who hears it and what it hears, if that has changed. It compares states, because a node that gets
// a snapshot of the roster sees no events. The lock is held.
func (c *Caller) announcePlacement(was, is roster.ParticipantState) {
	if is.InLobby {
		return
	}
	opened, closed := is.Breakout.Open() && !was.Breakout.Open(), was.Breakout.Open() && !is.Breakout.Open()
	switch {
	case is.Broadcasts && !was.Broadcasts:
		c.say(prompt.AllHearYou)
	case is.GroupID() == was.GroupID() && is.Broadcasts == was.Broadcasts && !closed:
		if opened {
			c.say(prompt.BreakoutOpen)
		}
	case is.Group == 0:
		c.say(prompt.InMainRoom)
	default:
		c.sayNumbered(prompt.InBreakoutRoom, int(is.Group))
	}
	if is.NeedsHelp && !was.NeedsHelp {
		c.say(prompt.HelpRequested)
	}
	switch {
	case is.Language == was.Language && is.Interprets == was.Interprets:
	case is.Interprets:
		c.say(prompt.InterpreterNow)
	case is.Language == "":
		c.say(prompt.HearingOriginal)
	default:
		c.sayNumbered(prompt.HearingChannel, slices.Index(c.view.roster.Languages(), is.Language)+1)
	}
}

func (c *Caller) sayNumbered(words prompt.ID, n int) {
	c.say(append([]prompt.ID{words}, c.voice.library.Number(c.voice.language, n)...)...)
}

// helpPause is the least time between two announcements for one room, so that a guest cannot drown what the moderators hear.
const helpPause = 15 * time.Second

// announceHelp tells the moderators in which room a participant has asked for help. The lock is held.
func (b *Branch) announceHelp(e roster.Event) {
	asks := b.last().roster.Member(e.Participant)
	if asks == nil || !asks.NeedsHelp || e.At.Sub(b.helpAnnounced[asks.Group]) < helpPause {
		return
	}
	if b.helpAnnounced == nil {
		b.helpAnnounced = map[roster.Group]time.Time{}
	}
	b.helpAnnounced[asks.Group] = e.At
	for _, c := range b.callers {
		if c.id != asks.ID && c.member().Moderates() {
			c.sayNumbered(prompt.HelpNeeded, int(asks.Group))
		}
	}
}

// playToRoom is playToAll for the main room or one breakout room. The lock is held.
func (b *Branch) playToRoom(g roster.Group, sounds ...mixer.Sound) {
	b.mixer.AnnounceTo(mixer.Group(uint8(g)), sounds...)
	for _, c := range b.callers {
		if m := b.mode(c.id); m.Hears && m.Whisper.Private && m.Group.Number() == g {
			c.play(sounds)
		}
	}
}
