package callflow

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/callflow/signaling"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/fault"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/outbox"
)

// How a caller gets back into a conference after its focus was lost. The ingress watches the
// focus: its BYE, its RTP and reports, and what gossip says of it. When the focus is gone, the
// ingress asks anew where the room's conference runs, and takes the caller there as the same
// participant, with the same stay, role and mutes.
//
// A conference that moves as planned, while its focus lives, is the matter of planned_move.go.

const (
	// focusWatch is how often the focus is looked at.
	focusWatch = 250 * time.Millisecond
	// focusSilence is how long a focus sends no RTP, of which it always sends, before
	// it counts as lost, unless Config.Patience says otherwise; deadSilence, if it is known to be
	// dead besides.
	focusSilence = 1500 * time.Millisecond
	deadSilence  = 200 * time.Millisecond
	// cutTime is how long a focus must be cut off, by the verdict on its site, before it counts
	// as lost though it is still heard: longer than a verdict takes to be taken back that was
	// wrong because this machine had no time.
	cutTime = 5 * time.Second
	// signTime is how long a node has for a sign of life. It is more than the longest round trip
	// between sites, and short beside the time in which a site notices a death.
	signTime = 600 * time.Millisecond
)

// patience is how long the focus of a leg may be silent before it counts as lost.
func (e *Engine) patience(leg *focusLeg) time.Duration {
	if e.config.Patience == nil {
		return focusSilence
	}
	return e.config.Patience(leg.node.Site)
}

// watchFocus gives the membership up if its node is gone.
func (c *call) watchFocus() {
	leg, elsewhere := c.seat.(*focusLeg)
	if !elsewhere {
		return
	}
	died := leg.hasDied(c.engine.config.Foci.Alive(leg.node))
	silence, deaf := leg.silence(), c.deaf(leg)
	lost := silence > c.engine.patience(leg) || silence > deadSilence && died || deaf || leg.behind.Load()
	if lost && !fault.Planted(fault.FocusUnwatched) && leg.release(store.CauseLost) {
		c.log().Warn("the conference's node is lost", "node", leg.node.Node, "at", leg.node.Site, "silence", silence, "deaf", deaf, "behind", leg.behind.Load())
		c.journey.Lost(leg.node, c.now())
	}
}

// hasDied takes what gossip says of the focus. That it is dead counts only if it was alive before:
// after a cut gossip finds a node later than its callers do.
func (l *focusLeg) hasDied(alive bool) bool {
	l.lived = l.lived || alive
	return l.lived && !alive
}

// silence is how long the focus has given no sign of life: it does not answer or, if it mixes the caller, sends no RTP.
func (l *focusLeg) silence() time.Duration {
	if l.media != nil {
		return l.media.Silence(l.call.engine.config.Media.Now())
	}
	l.call.engine.watchFor(l)
	return l.watch.silence()
}

// deaf says whether the focus is out of reach though it is heard: it does not hear us. Its reports
// tell, or, should they get lost, that it does not answer.
func (c *call) deaf(leg *focusLeg) bool {
	if leg.media != nil && leg.media.Unheard() > c.engine.patience(leg) || leg.caller != nil && leg.caller.Apart() > c.engine.patience(leg) {
		return true
	}
	if !c.cutOff(leg) {
		leg.cut = time.Time{}
		return false
	}
	now := c.now()
	if leg.cut.IsZero() {
		leg.cut = now
	}
	if now.Sub(leg.cut) < cutTime {
		return false
	}
	leg.cut = now // not to be asked all the time
	return !c.givesSign(leg.node)
}

// cutOff says whether the focus does not answer: another site as a whole, by the probes, or
// a node of this one.
func (c *call) cutOff(leg *focusLeg) bool {
	if leg.node.Site != c.engine.config.Place.Site {
		return c.engine.config.Foci.Cut(leg.node.Site)
	}
	c.engine.watchFor(leg)
	return leg.watch.silence() > c.engine.patience(leg)
}

// movable says whether a membership that has ended so goes on at another node.
func (c *call) movable(cause store.ReleaseCause) bool {
	if c.phase != inConference || c.stay == nil {
		return false
	}
	leg, elsewhere := c.seat.(*focusLeg)
	switch cause {
	case store.CauseMoved:
		return true
	case store.CauseMediaTimeout: // of the focus: what is heard here gets lost on its way there
		return elsewhere && leg.media != nil && c.leg.Media().Silence(c.engine.config.Media.Now()) < c.engine.patience(leg)
	case store.CauseLost, store.CauseShutdown, store.CauseError, store.CauseNodeFailure:
		return elsewhere && c.stop != nil
	}
	return false
}

// beginMove has the caller look for the conference again. If this node mixes it, it hears the others meanwhile.
func (c *call) beginMove(cause store.ReleaseCause) {
	if leg, elsewhere := c.seat.(*focusLeg); elsewhere && leg.caller != nil && leg.caller.Sits() {
		c.part()
		leg.rest()
		c.lost, c.seat, c.release, c.standing = leg, nil, nil, nil
	} else {
		c.unheard.lost(c.now(), c.silentFor(), c.relayedKeys())
		c.leaveFocus()
		c.standUp()
		c.comeHome()
	}
	c.setOut()
	c.step("move", "begun", string(cause))
}

// leaveFocus hangs up at the focus, if that is another node. A dead one does not answer,
// and nobody waits for it.
func (c *call) leaveFocus() {
	if leg, elsewhere := c.seat.(*focusLeg); elsewhere {
		c.hangUpAt(leg, store.CauseMoved)
	}
}

func (c *call) hangUpAt(leg *focusLeg, cause store.ReleaseCause) {
	c.engine.gone.Add(1)
	go func() {
		defer c.engine.gone.Done()
		_ = c.contain(func() { leg.hangUp(cause) })
	}()
}

// returnTo takes a caller who has lost its conference to where that goes on.
func (c *call) returnTo(where sites.Assignment) error {
	a := c.returning(where)
	a.Keys = c.unheard.of(*c.room, c.now())
	ctx, cancel := context.WithTimeout(context.Background(), focusTime)
	defer cancel()
	if where.Focus == c.engine.config.Place {
		return c.moveHere(ctx, where, a)
	}
	return c.moveThere(ctx, where, a)
}

func (c *call) moveHere(ctx context.Context, where sites.Assignment, a conference.Admission) error {
	if err := c.engine.fence(a.Participant, c.stay.Participant.IngressTerm); err != nil {
		return err
	}
	seat, err := c.engine.config.Host.Admit(ctx, a)
	if err != nil {
		return err
	}
	in := false
	defer unless(&in, seat.Cancel)
	heard := c.mixed != nil
	c.leg.Detach()
	if err := c.sit(seat, c.name); err != nil {
		if !heard {
			c.comeHome()
		}
		return err
	}
	in = true
	c.hears(seat.Caller)
	c.enter(seat, where, "move", seat.Conference().ID())
	c.settleIn(seat, where, seat.Conference().Row(), heard)
	return nil
}

func (c *call) moveThere(ctx context.Context, where sites.Assignment, a conference.Admission) error {
	leg, conf, err := c.reserveAndDial(ctx, where, a)
	if err == nil {
		c.arrive(leg, where, conf)
	}
	return err
}

// arrive takes the caller into a conference at another node.
func (c *call) arrive(leg *focusLeg, where sites.Assignment, conf store.Conference) {
	heard := c.mixed != nil && leg.caller != nil
	c.pass(leg, where, "move", conf.ID)
	c.settleIn(leg, where, conf, heard)
}

// settleIn notes where the stay goes on. Who has not heard the others meanwhile is told that they are back.
func (c *call) settleIn(in membership, where sites.Assignment, conf store.Conference, heard bool) {
	c.traceMove(where, conf)
	c.moved(where, conf)
	if !heard && !c.onHold() {
		in.Hold(false) // it may have resumed on its way back into a conference that still has it on hold
	}
	if !heard && c.room.Kept() { // of two who are connected each hears the other
		in.Say(prompt.Reconnected)
	}
}

// reserveAndDial gets a caller who returns a seat at another node, and calls that.
func (c *call) reserveAndDial(ctx context.Context, where sites.Assignment, a conference.Admission) (*focusLeg, store.Conference, error) {
	got, err := c.engine.config.Foci.Reserve(ctx, where.Focus, Reservation{Admission: a, Name: narrowband(c.name), Term: c.stay.Participant.IngressTerm, Mixes: c.engine.config.Host.Linked()})
	if err != nil {
		c.notTaken(where.Focus, err)
		return nil, store.Conference{}, err
	}
	leg, err := c.dialFocus(ctx, where.Focus, a, got.Mixed)
	if err != nil {
		c.cancelSeat(where.Focus, a.Participant)
		c.notTaken(where.Focus, err)
		return nil, store.Conference{}, fmt.Errorf("%w: %w", errUnreachable, err)
	}
	return leg, got.Conference, nil
}

// traceMove has all nodes know where the caller is found.
func (c *call) traceMove(where sites.Assignment, conf store.Conference) {
	p := c.stay.Participant
	p.In(conf)
	m := store.Move{ID: p.ID, To: conf.ID, Focus: where.Focus, Epoch: where.Epoch, Opened: p.Opened}
	c.engine.traces.Put(outbox.Write{What: "move of participant " + string(p.ID), Do: func(ctx context.Context) error {
		return c.engine.config.Traces.MoveStay(ctx, m)
	}})
}

// moved notes where the stay goes on.
func (c *call) moved(where sites.Assignment, conf store.Conference) {
	c.stay.Move(conf, where.Focus, where.Epoch)
	c.unheard = unheardKeys{}
	c.journey.Returned(where.Focus, c.now())
	c.keep()
	c.log().Info("caller moved", "conference", conf.ID, "node", where.Focus.Node)
}

// stood notes what the caller has in the conference.
func (c *call) stood(st roster.Standing) {
	had := c.has
	c.has, c.unheard.untold = st, false
	c.homeward = c.homeward || st.Homeward
	if c.has.Leaving, c.has.Homeward, c.has.Next = false, false, nil; c.has != had {
		c.unheard.heard = c.now()
	}
	if st.Connected && !had.Connected {
		c.connected()
	} else if st.Recording.On() && c.phase == inConference { // a caller who hears the other telephone ring is not recorded for free
		c.answerAndPay()
	}
	if st.Next != nil && c.phase == inConference {
		c.goTo(*st.Next)
		return
	}
	if st.Open && c.stay != nil && c.stay.Waits() {
		c.pays()
	}
	if c.driver != nil {
		c.driver.stood(st)
	}
	c.keep()
	c.publish()
	c.followIt(st.Leaving)
}

// wayAround asks where the caller talks instead, whose conference is at a node that lives, and that this
// one does not reach: in the room's local conference, if that is at another site, or at another node of
// this one, for all who are in.
func (c *call) wayAround(where sites.Assignment) (sites.Assignment, error) {
	c.log().Error("this node cannot reach another node that is alive: check firewalls for TCP to its SIP and RPC ports, and for UDP from and to its RTP ports", "node", where.Focus.Node, "at", where.Focus.Site)
	ctx, cancel := context.WithTimeout(context.Background(), locateTime)
	defer cancel()
	around, err := c.engine.config.Locator.Around(ctx, *c.room, where)
	if err == nil {
		c.engine.doubts.note(where.Focus, c.now())
	}
	return around, err
}

// notTaken notes that a node did not answer the call to it. A refusal is an answer.
func (c *call) notTaken(node store.Place, err error) {
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, signaling.ErrTimeout) || errors.Is(err, signaling.ErrTransport) {
		signs := c.givesSign(node)
		c.journey.Unanswered(node, signs, c.now())
	}
}

// givesSign asks a node for a sign of life.
func (c *call) givesSign(node store.Place) bool {
	ctx, cancel := context.WithTimeout(context.Background(), signTime)
	defer cancel()
	return c.engine.config.Foci.Ping(ctx, node) == nil
}
