package callflow

import (
	"cmp"
	"context"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/control"
	"github.com/conclave-voice/conclave/callflow/dialogue"
	"github.com/conclave-voice/conclave/callflow/journey"
	"github.com/conclave-voice/conclave/callflow/ladder"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/callflow/screening"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
)

// phase is where a call is. See the package comment.
type phase uint8

const (
	inDialogue phase = iota
	entering         // a conference, for the first time or after the last one was lost
	inConference
	leaving
	ended
)

const (
	// farewellTime bounds the words before a BYE.
	farewellTime = 20 * time.Second
	// lastWordTime is the silence between the last word and the BYE, with which
	// telephones throw away what is in their jitter buffers.
	lastWordTime = 300 * time.Millisecond
)

// Tags of what is played outside a conference.
const (
	tagPrompt = iota + 1
	tagName
	tagFarewell
	tagNotice
	tagProgram // and all above
)

// call is one that this node has taken, or made: the application that brings a telephone into a
// conference. It is a leg.Application.
type call struct {
	line
	passage

	answeredAt time.Time // by this node's clock, whoever answered
	number     store.AccessNumber
	callerName string                       // as its telephone gives it
	live       atomic.Pointer[control.Call] // nil: the call has come to nothing yet
	recalled   latch                        // of a call that is made: it is to ring no more
	trusted    bool                         // it comes from a network that is trusted, such as a carrier
	asserted   bool                         // that network vouches for the caller's number: see isAsserted
	user       string                       // the SIP user whose password the caller has given; empty: none
	guesser    screening.Guesser            // for whom wrong codes count
	hops       int                          // Max-Forwards for a call on its behalf
	term       uint64                       // how often the call has been taken over; hosting.mu
	browser    *browser                     // nil: it is not from the join page
	phone      *keptPhone                   // nil: it is not by the encrypted flow of a registration
	overtaken  latch                        // of a call that waits for its caller to come back
	origin     Origin                       // of its stay; hosting.mu
	expired    atomic.Bool                  // its time is over: no other node is to go on with it
	handed     atomic.Int64                 // when it last went from one node to another, Unix ns; 0: never

	// Owned by the leg's goroutine, whichever that is just now.
	phase    phase
	talk     conversation
	room     *store.Room // shared by the callers of a conference; empty until it is known
	role     store.Role
	name     mixer.Sound
	seat     membership
	stay     *billing.Stay
	release  <-chan conference.Release
	standing <-chan roster.Standing
	has      roster.Standing // the latest
	unheard  unheardKeys
	journey  journey.Journey
	where    sites.Assignment // of the conference, as it was entered; of the last one, on the way to the next
	deadline time.Time        // of the farewell
	kept     keptMark         // what others could take over, when it was told last
	gone     bool             // another node goes on with the call
	watches  watching

	conference  store.ConferenceID // that it is in
	entersMuted bool
	driver      *driver // nil: no program or command has steered it

	invitation *Invitation // nil: the caller has called by itself
	carried    func()      // at the end, frees its place at a carrier or among its account's SIP calls; nil: it has none
}

// conversation is what a caller hears and says before it is in a conference: a dialogue.Dialogue, or a
// dialogue.Invitation.
type conversation interface {
	Begin(now time.Time) []dialogue.Effect
	Played(now time.Time) []dialogue.Effect
	Digit(now time.Time, digit byte) []dialogue.Effect
	Named() []dialogue.Effect
	Tick(now time.Time) []dialogue.Effect
	Deadline() time.Time
}

var _ leg.Application = (*call)(nil)

// makeCall is a call of which nothing is known but a row.
func makeCall(e *Engine, row store.Call) *call {
	c := &call{room: &store.Room{}, talk: dialogue.New(e.config.Dialogue), journey: journey.Journey{Here: e.config.Place}}
	messages := e.config.Messages.Claim(row.SIPCallID, ladder.Peer{Kind: ladder.Caller})
	legs := e.legs
	legs.Dial = messages.Dials(legs.Dial, ladder.Carrier)
	c.line = newLine(e, row, legs, c)
	c.messages = messages
	if row.Direction == "out" {
		c.recalled = newLatch()
	}
	return c
}

// log says which room the call is about, too.
func (c *call) log() hclog.Logger {
	if c.room.ID == "" {
		return c.trace.log()
	}
	return c.trace.log().With("room", c.room.ID)
}

// Log says which call something is about.
func (c *call) Log() hclog.Logger { return c.trace.log() }

// within is a context for one step that asks the store.
func (c *call) within() (context.Context, context.CancelFunc) {
	return c.engine.forStore(context.Background())
}

// enterDialogue is how an answered call begins.
func (c *call) enterDialogue() {
	c.comeHome()
	c.do(c.opening())
}

// Ready is what there is to do beside what happens to the telephone.
func (c *call) Ready() func() {
	select {
	case st := <-c.standing: // before a release: who is moved takes along what it had
		return func() { c.stood(st) }
	default:
	}
	var back <-chan comeback
	if c.browser != nil {
		back = c.browser.back
	}
	select {
	case b := <-back:
		return func() { _ = c.welcomeBack(b) } // the trace has the error, and the page tries again
	case r := <-c.release:
		return func() { c.released(r) }
	case <-c.stop:
		return c.stopped
	default:
		return nil
	}
}

// stopped: the node stops. Another one of the site goes on with the call, if there is one,
// and unless the call's time is over.
func (c *call) stopped() {
	c.stop = nil
	if !c.expired.Load() && c.give() {
		c.vanish("the node stops, and another goes on")
		return
	}
	c.leave(store.CauseShutdown, prompt.ServiceError)
}

// Due is when Tick has something to do.
func (c *call) Due() (next time.Time) {
	if _, elsewhere := c.seat.(*focusLeg); elsewhere {
		next = c.now().Add(focusWatch)
	}
	for _, t := range []time.Time{c.talk.Deadline(), c.phaseDeadline(), c.stayDeadline(), c.partingDue(), c.showDue()} {
		if !t.IsZero() && (next.IsZero() || t.Before(next)) {
			next = t
		}
	}
	return next
}

// phaseDeadline is when the next attempt to enter, or the end of the farewell, is due.
func (c *call) phaseDeadline() time.Time {
	switch c.phase {
	case entering:
		return c.journey.Due()
	case leaving:
		return c.deadline
	}
	return time.Time{}
}

// Tick does what is due.
func (c *call) Tick() {
	now := c.now()
	switch c.phase {
	case inDialogue:
		c.do(c.talk.Tick(now))
		c.meter(now)
	case inConference:
		c.watchFocus()
		c.repeatCommands()
		c.tickParting(now)
		c.meter(now)
	case entering:
		c.travel() // first: the store may take its time, and the caller hears nobody
		if c.phase == entering {
			c.meter(now)
		}
	case leaving:
		if !now.Before(c.deadline) {
			c.hangUp()
		}
	}
	c.keepNews()
	if c.phase < leaving {
		c.watchOwner()
		c.watchMedia()
		c.tickWatches(now)
		c.tickProgram(now)
		c.show(now)
	}
}

// watchMedia gives up a caller who is there no more.
func (c *call) watchMedia() {
	if why := c.leg.Shunned(); why != "" {
		c.step("media", failed, why)
	}
	c.leg.Watch(c.engine.config.MediaTimeout)
}

// Held: the telephone holds the call, or has resumed it.
func (c *call) Held(held bool) {
	c.step("hold", ok, map[bool]string{true: "held", false: "resumed"}[held])
	switch {
	case c.seat != nil:
		c.seat.Hold(c.onHold())
		c.publish()
	case c.mixed != nil:
		c.mixed.Hold(c.onHold())
	}
}

// Captured is the caller's name.
func (c *call) Captured(samples []int16, rate int) {
	if c.phase == inDialogue {
		c.name = recordedName(samples, rate)
		c.do(c.talk.Named())
	}
}

// Pressed takes one digit, however it came.
func (c *call) Pressed(d byte, how leg.Method) {
	if c.isProgrammed() && c.phase < leaving && !c.isAnswered() {
		if c.driver.earlyKeys.answers(c.now().Sub(c.row.StartedAt)) && !c.answerAndPay() {
			return
		}
	}
	if c.driver != nil {
		if c.driver.session.Press(d); c.room.Made && c.phase != inConference {
			return
		}
	}
	switch c.phase {
	case inDialogue:
		c.do(c.talk.Digit(c.now(), d))
	case inConference:
		if c.relay != nil {
			c.unheard.press(d, how, c.now())
		}
		c.seat.Key(d)
	case entering:
		if c.mixed != nil {
			c.mixed.Key(d)
			return
		}
		c.unheard.press(d, how, c.now())
	}
}

// Played: what was said has been heard.
func (c *call) Played(tag int) {
	switch tag {
	case tagPrompt:
		c.do(c.talk.Played(c.now()))
	case tagName:
		c.leg.Capture(c.engine.config.Dialogue.NameTime)
	case tagFarewell:
		if c.phase == leaving {
			c.hangUp()
		}
	default:
		if c.driver != nil {
			c.driver.played(tag)
		}
	}
}

// Thawed: somebody else may have taken the call over while this node stood still.
func (c *call) Thawed() {
	if !c.isOurs() {
		c.lose("another node took it over while this one stood still")
	}
}

// Over says whether the call has ended here.
func (c *call) Over() bool { return c.phase == ended }

// say plays prompts to the caller.
func (c *call) say(tag int, ids ...prompt.ID) {
	var sounds []mixer.Sound
	for _, id := range ids {
		sounds = append(sounds, c.prompts().Recording(c.language(), id))
	}
	if tag == tagFarewell {
		sounds = append(sounds, mixer.Pause(lastWordTime))
	}
	c.leg.Play(tag, sounds...)
}

// prompts are those of the access number and of the room's customer or, until that is known, the number's.
func (c *call) prompts() *prompt.Library {
	return c.engine.config.Prompts.For(c.number.Number, string(cmp.Or(c.room.CustomerID, c.number.CustomerID)))
}

// fetchPrompts has at hand what a customer has recorded. Without it, callers hear the system's own words.
func (c *call) fetchPrompts(customer store.CustomerID) {
	ctx, cancel := c.within()
	defer cancel()
	if err := c.engine.config.Prompts.Fetch(ctx, string(customer)); err != nil {
		c.log().Warn("the customer's own prompts cannot be had", "error", err)
	}
}
