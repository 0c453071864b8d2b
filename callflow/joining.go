package callflow

import (
	"context"
	"errors"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/dialogue"
	"github.com/conclave-voice/conclave/callflow/journey"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
)

// opening is what a caller meets first: the dialogue or, if the number belongs to one room, that
// room.
func (c *call) opening() []dialogue.Effect {
	if c.isProgrammed() {
		c.startProgram(false)
		return nil
	}
	if c.number.Application == store.ApplicationForward {
		if err := c.forwarded(); err != nil {
			c.notJoined("authorize", err)
			return nil
		}
		return []dialogue.Effect{{Kind: dialogue.Join}}
	}
	c.fetchPrompts(c.number.CustomerID)
	if offered := c.languages(); offered != nil {
		c.talk = dialogue.NewLanguages(offered)
		return c.talk.Begin(c.now())
	}
	if c.number.RoomID == "" || c.invitation != nil {
		return c.talk.Begin(c.now())
	}
	ctx, cancel := c.within()
	defer cancel()
	room, err := c.engine.config.Catalogue.Room(ctx, store.Scope{}, c.number.RoomID)
	if err != nil {
		c.log().Error("the room of the access number could not be read", "error", err)
		c.leave(store.CauseError, prompt.ServiceError)
		return nil
	}
	if c.room, c.role = &room, room.GuestRole; c.browser != nil {
		c.role = c.browser.Role
	}
	c.fetchPrompts(room.CustomerID)
	if c.isClosed() {
		return nil
	}
	return []dialogue.Effect{{Kind: dialogue.Join}}
}

// do carries out what the dialogue wants.
func (c *call) do(effects []dialogue.Effect) {
	for _, e := range effects {
		switch e.Kind {
		case dialogue.Play:
			c.say(tagPrompt, e.Prompts...)
		case dialogue.StopSounds:
			c.leg.Silence()
		case dialogue.Lookup:
			c.lookup(e.Code)
		case dialogue.RecordName:
			c.say(tagName, e.Prompts...)
		case dialogue.StopRecord:
			c.leg.StopCapture()
		case dialogue.Join:
			c.join()
		case dialogue.Release:
			c.leave(e.Cause, e.Prompts...)
		case dialogue.Dial:
			c.dial(e.Code)
		case dialogue.Introduce:
			c.introduce(e.Prompts...)
		case dialogue.Offer:
			c.offer(e.Languages)
		case dialogue.Speak:
			c.speak(e.Languages, e.Code)
		}
	}
}

// join has the caller go into the conference of its room.
func (c *call) join() {
	if !c.room.Pair && !c.answerAtLast() { // else when the other telephone is answered
		return
	}
	// Until the conference says what the caller has there: if it is lost before that,
	// nobody is heard who may have been muted.
	c.has = roster.Standing{Role: c.role, Muted: true}
	c.setOut()
}

// setOut begins the way into a conference.
func (c *call) setOut() {
	c.phase = entering
	c.journey.Begin(c.now(), c.hasBeenIn())
}

// hasBeenIn says whether the caller has been in a conference before.
func (c *call) hasBeenIn() bool { return c.where != (sites.Assignment{}) }

// travel makes an attempt to get the caller into a conference, if one is due.
func (c *call) travel() {
	at := "locate" // the step that an attempt has come to
	for step := c.journey.Next(c.now()); ; {
		switch step.Kind {
		case journey.Locate:
			where, err := c.locate(step.Where)
			step = c.journey.Located(c.now(), where, c.engine.doubts.about(where.Focus, c.now()), err)
		case journey.Ask:
			signs := c.givesSign(step.Where.Focus)
			step = c.journey.Signed(c.now(), signs, c.engine.config.Foci.Alive(step.Where.Focus))
		case journey.Around:
			around, err := c.wayAround(step.Where)
			step = c.journey.Found(c.now(), around, err)
		case journey.Enter:
			var err error
			if at, err = c.enterAt(step.Where); err == nil {
				return
			}
			step = c.journey.Failed(c.now(), failureOf(at, err), err)
		case journey.Wait:
			c.waitOnTheWay(at, step)
			return
		case journey.Refuse:
			c.notJoined(at, step.Err)
			return
		case journey.Leave:
			c.lose("another node has taken it over")
			return
		}
	}
}

// waitOnTheWay is after an attempt that has come to nothing.
func (c *call) waitOnTheWay(at string, step journey.Step) {
	if step.Err != nil {
		c.log().Info("the caller is not in a conference yet; trying again", "step", at, "error", step.Err)
	}
	if step.Slow && c.mixed == nil && !c.room.Made {
		c.say(tagNotice, prompt.Moved)
	}
}

// failureOf says what an attempt has failed by.
func failureOf(at string, err error) journey.Failure {
	switch {
	case errors.Is(err, ErrTaken):
		return journey.Taken
	case outdated(err):
		return journey.Ended
	case at == "authorize" || refusalOf(err) != store.CauseError:
		return journey.Final
	}
	return journey.Passing
}

// outdated says whether an attempt failed because the assignment had ended by then. The conference
// may also have moved, or ended, after the seat was reserved.
func outdated(err error) bool {
	return errors.Is(err, conference.ErrEpochOver) || errors.Is(err, store.ErrStaleEpoch) || errors.Is(err, store.ErrClosed) || errors.Is(err, roster.ErrEnded)
}

// locate asks where the room's conference runs. over is an assignment that has ended, or zero.
func (c *call) locate(over sites.Assignment) (sites.Assignment, error) {
	ctx, cancel := context.WithTimeout(context.Background(), locateTime)
	defer cancel()
	if c.where == (sites.Assignment{}) || c.homeward {
		return c.engine.config.Locator.Locate(ctx, *c.room, over)
	}
	return c.engine.config.Locator.Follow(ctx, *c.room, c.where, over)
}

// errHungUp: the caller does not want in any more. The call is told in turn.
var errHungUp = errors.New("the caller has hung up")

// enterAt takes the caller into a conference, here or at another node. The error comes with the step that
// failed.
func (c *call) enterAt(where sites.Assignment) (step string, err error) {
	if c.hasBeenIn() {
		return "move", c.returnTo(where)
	}
	if c.leg.HungUp() {
		return "join", errHungUp
	}
	ctx, cancel := c.within()
	defer cancel()
	account, err := c.engine.config.Catalogue.Account(ctx, store.Scope{}, c.room.AccountID)
	if err != nil {
		return "account", err
	}
	a := conference.Admission{Room: *c.room, Role: c.role, Caller: c.seatName(), Language: c.number.Language, Chosen: c.number.Chosen, AccountLimit: account.MaxParticipants,
		Participant: store.NewParticipantID(), // the stay of the last attempt may have a record
		Kind:        where.Kind, Epoch: where.Epoch, Run: where.Run, Alone: where.Alone}
	if c.stay != nil {
		a.Participant = c.stay.Participant.ID
	}
	if c.room.Pair {
		a.AccountLimit = 0 // it is for conferences
	}
	if a.Muted = c.entersMuted; c.driver != nil {
		a.Traits = c.driver.traits
	}
	if c.invitation != nil {
		a.Standing = c.invitation.Back
	}
	if where.Focus == c.engine.config.Place {
		step, err = c.joinHere(ctx, where, a)
	} else {
		step, err = c.forward(ctx, where, a)
	}
	if err == nil {
		c.tellJoined()
		c.repeatKeys()
	}
	return step, err
}

// repeatKeys gives the conference the keys that a new caller has pressed on the way.
func (c *call) repeatKeys() {
	early := c.unheard.pressed
	c.unheard.pressed = nil
	for _, p := range early {
		c.Pressed(p.Digit, p.how)
	}
}

// joinHere takes the caller into a conference of this node.
func (c *call) joinHere(ctx context.Context, where sites.Assignment, a conference.Admission) (step string, err error) {
	seat, err := c.engine.config.Host.Admit(ctx, a)
	if err != nil {
		return "seat", err
	}
	in := false
	defer unless(&in, seat.Cancel)
	if room := seat.Conference().Room(); room.Version == c.room.Version {
		c.room = room
	}
	p := c.participant(a.Participant, seat.Conference().Row(), where)
	p.Waited = waits(seat.Expected())
	if err := c.authorize(ctx, p); err != nil {
		return "authorize", err
	}
	c.step("authorize", ok, c.stay.Promise())
	if c.leg.HungUp() {
		c.void(store.CauseHangup)
		return "join", errHungUp
	}
	c.leg.Detach()
	if err := c.sit(seat, c.name); err != nil {
		c.comeHome()
		c.void(store.CauseRefused)
		return "join", err
	}
	c.hears(seat.Caller)
	c.engine.hold(c, c.stay.Participant)
	c.enter(seat, where, "join", seat.Conference().ID())
	in = true
	return "", nil
}

// sit takes the telephone's audio into a conference of this node.
func (l *line) sit(seat *conference.Seat, name mixer.Sound) error {
	seat.Notify(l.leg.Wake)
	return seat.Enter(l.leg.Port(), name)
}

// enter: the caller is in.
func (c *call) enter(m membership, where sites.Assignment, step string, conf store.ConferenceID) {
	was := c.where.Kind
	if where.Kind == store.KindMain {
		c.homeward, c.stranger = false, false
	} else if !c.hasBeenIn() {
		c.stranger = true
	}
	c.seat, c.release, c.standing, c.phase, c.where = m, m.Released(), m.Standing(), inConference, where
	detail := string(conf)
	if c.conference = conf; where.Focus != c.engine.config.Place {
		detail += " at " + where.Focus.Site + "/" + where.Focus.Node
	}
	c.step(step, ok, detail)
	if held := c.onHold(); held || was == store.KindLocal && where.Kind == store.KindMain { // that may have it on hold from before the cut
		m.Hold(held)
	}
	switch {
	case where.Kind == was:
	case where.Kind == store.KindLocal:
		m.Say(prompt.LocalConference)
	case was == store.KindLocal:
		m.Say(prompt.MainConference)
	}
	c.flush()
	c.keep()
	if c.driver != nil {
		c.driver.entered()
	}
}

// participant is the record of the stay that begins.
func (c *call) participant(id store.ParticipantID, conf store.Conference, where sites.Assignment) store.Participant {
	room := c.room
	p := store.Participant{
		ID: id, RoomID: room.ID, CustomerID: room.CustomerID, AccountID: room.AccountID,
		CallID: c.row.ID, Role: c.role, Caller: c.row.From, Called: c.row.To, Ingress: c.engine.config.Place, Focus: where.Focus,
		Incarnation: c.engine.config.Incarnation, Epoch: where.Epoch, JoinedAt: c.now(),
		Leg: store.Leg{Since: c.answeredAt},
	}
	if c.invitation != nil {
		p.Caller, p.Called = c.row.To, c.row.From
	}
	p.In(conf)
	return p
}

// refusals are what callers are told for each reason not to let them in. Anything
// else is a technical problem.
var refusals = []struct {
	err    error
	cause  store.ReleaseCause
	prompt prompt.ID
}{
	{roster.ErrLocked, store.CauseLimit, prompt.IsLocked},
	{roster.ErrFull, store.CauseLimit, prompt.RoomFull},
	{conference.ErrAccountFull, store.CauseLimit, prompt.AccountFull},
	{conference.ErrNodeFull, store.CauseLimit, prompt.NodeFull},
	{conference.ErrGone, store.CauseHangup, prompt.Goodbye},
	{roster.ErrEnded, store.CauseEnded, prompt.ConferenceEnded},
	{billing.ErrNotAllowed, store.CauseRefused, prompt.NotAllowed},
	{billing.ErrBlocked, store.CauseRefused, prompt.NotAllowed},
	{billing.ErrOfflineCredit, store.CauseFunds, prompt.NoFunds}, // so that the trace does not blame the balance
	{store.ErrInsufficientFunds, store.CauseFunds, prompt.NoFunds},
	{store.ErrCallsADay, store.CauseFunds, prompt.NoFunds},
}

// refusalOf is the release cause of a refusal.
func refusalOf(err error) store.ReleaseCause {
	for _, r := range refusals {
		if errors.Is(err, r.err) {
			return r.cause
		}
	}
	return store.CauseError
}

// notJoined tells the caller why it cannot come in: never silently.
func (c *call) notJoined(step string, err error) {
	if c.room.Made && c.stay != nil && (c.meets() || c.room.Pair) { // its program says what it hears, or another one has answered first
		c.step(step, refused, string(refusalOf(err)))
		if c.log().Info("caller not let in", "step", step, "reason", err); c.meets() {
			c.quit(refusalOf(err))
		} else {
			c.leave(refusalOf(err))
		}
		return
	}
	for _, r := range refusals {
		if errors.Is(err, r.err) {
			c.step(step, refused, r.err.Error())
			c.log().Info("caller not let in", "step", step, "reason", r.err)
			c.leave(r.cause, r.prompt)
			return
		}
	}
	c.step(step, failed, "technical problem")
	c.log().Error("caller not let in", "step", step, "error", err)
	c.leave(store.CauseError, prompt.ServiceError)
}
