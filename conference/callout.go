package conference

import (
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// CallOut is a dial-out request: it asks to call somebody into a conference.
type CallOut struct {
	// Progress takes the provisional responses of a bridge's second party. It may be nil.
	Progress func(status int)
	// Placed is called when that party's call goes to a carrier, maybe more than once. It may be nil.
	Placed func()
	// Answered is set if its first party has been answered already, as by a menu.
	Answered bool
	Room     Spec
	Number   string // as the moderator dialled it; a number from the room's list has a plus sign
	// By is the requesting participant. It is empty if the room dials its list at the start of the conference.
	By     store.ParticipantID
	Caller string      // the requester's name or number
	Name   mixer.Sound // the requester's recorded name; nil: there is none
	// User is the SIP user on whose behalf a bridge calls its second party, if any.
	User string
	// Say plays the outcome to the requester. It is nil if there is no requester.
	Say func(...prompt.ID)
	// Failed is called if the called person does not join. Over is closed when the call is no longer needed. Both are nil if
	// nobody waits for the call.
	Failed func(store.Ending)
	Over   <-chan struct{}
	// Waiter is the requester's call, or nil.
	Waiter Waiter
	// Transfer is set for the call of a transfer. Only Room and Over are set besides.
	Transfer *TransferCall
}

// Waiter is a call that waits for another one. It tells why it has stopped waiting. Any goroutine may use it.
type Waiter interface {
	// HangupCause returns the cause with which its endpoint has hung up, or 0.
	HangupCause() store.Q850
	// Unreachable reports whether its node has ended it because its endpoint could not reach the node.
	Unreachable() bool
}

const (
	// firstDigitTime is a moderator's timeout for the first digit, including the prompt, and nextDigitTime for each further one.
	// Afterwards keys have their usual meaning.
	firstDigitTime = 15 * time.Second
	nextDigitTime  = 10 * time.Second
	// maxDialled is longer than any number with its prefix.
	maxDialled = 24
)

// dialling is a number that is being keyed in. It is pure; the zero value is none.
type dialling struct {
	digits   []byte
	until    time.Time
	breakout bool // a plan for breakout rooms, not a phone number
}

// takes reports whether the next digit belongs to a dialled number.
func (d *dialling) takes(now time.Time) bool { return now.Before(d.until) }

// dial handles a digit of a number: # ends it, and * clears it, or cancels if it is empty. The lock is held.
func (c *Caller) dial(now time.Time, digit byte) {
	d := &c.dialling
	d.until = now.Add(nextDigitTime)
	switch {
	case digit == '*' && len(d.digits) > 0:
		d.digits = nil
	case digit == '*' || digit == '#' && len(d.digits) == 0:
		*d = dialling{}
		c.say(prompt.ToneBeep)
	case digit != '#':
		if len(d.digits) == 0 {
			c.port.Stop() // the prompt
		}
		d.digits = append(d.digits[:min(len(d.digits), maxDialled)], digit)
	default:
		number := string(d.digits)
		*d = dialling{}
		c.say(prompt.Calling)
		b := c.branch
		b.host.config.CallOut(CallOut{Room: *b.room, Number: number, By: c.id, Caller: c.caller, Name: b.names[c.id], Say: c.Say})
	}
}

// callInviteesDelay is the time from a conference's start until it dials the room's list. Meanwhile callers may rejoin from a previous
// conference, which has dialled it already.
const callInviteesDelay = 5 * time.Second

// callInvitees dials the room's list of invitees, once for each occurrence. The lock is held.
func (c *Conference) callInvitees(r *roster.Roster, now time.Time) {
	if c.policy.Dial != DialList || len(c.room.Calls) == 0 || c.host.config.CallOut == nil {
		return
	}
	if !r.Scheduled(now) {
		c.inviteesCalled, c.wasOutside = false, true
		return
	}
	if c.inviteesCalled || r.Len() == 0 || now.Sub(c.row.StartedAt) < callInviteesDelay {
		return
	}
	c.inviteesCalled = true
	if c.moved && !c.wasOutside || c.row.Kind != store.KindMain {
		return
	}
	for _, number := range c.room.Calls {
		isIn := func(m *roster.Member) bool { return strings.TrimPrefix(m.Caller, "+") == number }
		if c.wasOutside && slices.ContainsFunc(r.Members(), isIn) {
			continue
		}
		c.host.config.CallOut(CallOut{Room: *c.room, Number: "+" + number})
	}
}
