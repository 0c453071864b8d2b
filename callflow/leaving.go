package callflow

import (
	"context"
	"encoding/json"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/signaling"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// stayDeadline is when the stay's money has to be looked at; zero for never.
func (c *call) stayDeadline() time.Time {
	if c.phase >= leaving || c.stay == nil {
		return time.Time{}
	}
	return c.stay.Deadline()
}

// meter keeps the stay within its money.
func (c *call) meter(now time.Time) {
	if c.stay == nil {
		return // it is on its way in
	}
	ctx := context.Background()
	if due := c.stay.Deadline(); !now.Before(due) { // the store may be asked
		var cancel context.CancelFunc
		ctx, cancel = c.within()
		defer cancel()
	}
	switch a := c.stay.Tick(ctx, now); a.Kind {
	case billing.Warn:
		c.step("funds", "low", a.Left.Round(time.Second).String()+" left")
		if c.phase == inConference {
			c.seat.Say(prompt.FundsLow)
		}
	case billing.End:
		why := ""
		if c.stay.DailyLimit() {
			why = store.ErrCallsADay.Error()
		}
		c.step("funds", "used up", why)
		c.leave(store.CauseFunds, conference.Farewell(store.CauseFunds)...)
	}
}

// waits is store.StillWaits for a newcomer who will wait for the moderator.
func waits(has roster.Standing) time.Duration {
	if has.Open || has.Role == store.RoleModerator {
		return 0
	}
	return store.StillWaits
}

// pays has the caller pay from now on, who has waited for the moderator.
func (c *call) pays() {
	ctx, cancel := c.within()
	defer cancel()
	if err := c.stay.Opens(ctx, c.now()); err != nil {
		c.step("funds", "used up", err.Error())
		c.leave(store.CauseFunds, conference.Farewell(store.CauseFunds)...)
		return
	}
	c.step("open", ok, "free until now: "+c.stay.Participant.Waited.String())
}

// released: the conference let the caller go, for whatever reason.
func (c *call) released(r conference.Release) {
	if c.movable(r.Cause) {
		if leg, elsewhere := c.seat.(*focusLeg); elsewhere && r.Cause == store.CauseError {
			c.journey.Lost(leg.node, c.now()) // it may do so each time
		}
		c.beginMove(r.Cause)
		return
	}
	if c.meets() {
		c.forgetConference()
		c.isOut(r.Cause)
		return
	}
	c.unseat(r)
	if !c.isAnswered() || c.room.Pair && r.Cause == store.CauseLeft { // the status tells, or it has transferred the other
		r.Prompts = nil
	}
	if c.phase == inConference {
		c.phase = inDialogue // of no conference any more; leave decides what is next
		c.leave(r.Cause, r.Prompts...)
	}
}

// unseat ends the membership and the stay, and takes the caller's audio back.
func (c *call) unseat(r conference.Release) {
	c.standUp()
	c.settle(r.At, r.Cause)
	c.comeHome()
}

// standUp ends the membership.
func (c *call) standUp() {
	c.part()
	c.stopRelay()
	if leg, elsewhere := c.seat.(*focusLeg); elsewhere {
		c.collect(leg)
		leg.close()
	}
	c.seat, c.release, c.standing = nil, nil, nil
}

// settle charges the stay that has ended.
func (c *call) settle(at time.Time, cause store.ReleaseCause) {
	if c.stay == nil {
		return
	}
	c.engine.unhold(c, c.stay.Participant.ID)
	if !c.isAnswered() {
		c.stay.Unanswered(at, cause)
		c.stay = nil
		return
	}
	q := c.quality()
	c.engine.graded.add(q)
	c.stay.Rated(q.Inbound.score(), q.Outbound.score())
	quality, err := json.Marshal(q)
	if err != nil {
		c.log().Error("the audio quality of a stay could not be recorded", "error", err)
	}
	x := c.stay.Settle(at, cause, quality)
	c.stay = nil
	c.step("settle", ok, x.Billed.String()+", "+x.Total().String()+" "+x.Currency)
	c.log().Info("stay ended", "participant", x.ID, "cause", cause, "duration", x.Duration, "amount", x.Total())
}

// leave ends the call from our side: first what there is to say, then a BYE.
func (c *call) leave(cause store.ReleaseCause, words ...prompt.ID) {
	if c.meets() {
		c.quit(cause)
	}
	switch c.phase {
	case inConference:
		// Out of the conference first; its Released brings us here again.
		c.seat.Leave(cause)
		return
	case entering:
		if c.hasBeenIn() { // else the account pays until the end of the call
			c.settle(c.now(), cause)
		}
	case leaving, ended:
		return
	}
	c.phase = leaving
	c.row.Cause = cause
	c.keep()
	c.step("release", string(cause), "")
	if len(words) == 0 {
		c.hangUp()
		return
	}
	c.comeHome()
	c.deadline = c.now().Add(farewellTime)
	c.say(tagFarewell, words...)
}

// hangUp sends the BYE.
func (c *call) hangUp() {
	c.phase = ended
	c.settle(c.now(), c.row.Cause)
	c.leg.Hangup(c.lastStatus(), string(c.row.Cause))
}

// Ended: the telephone has hung up, or is lost.
func (c *call) Ended(end signaling.End, at time.Time) {
	if c.phase == ended {
		return // we did it
	}
	cause := store.CauseHangup
	if end.By != signaling.ByPeer {
		cause = store.CauseLost
	}
	c.step("bye", end.By.String(), strings.TrimSpace(string(end.Cause)+" "+end.Reason))
	switch c.phase {
	case inConference:
		c.seat.Leave(cause)
		r := <-c.release
		if at.Before(r.At) {
			r.At = at
		}
		c.unseat(r)
	default:
		c.settle(at, cause)
	}
	if c.row.Cause == "" {
		c.row.Cause = cause
	}
	if end.Cause == signaling.CauseCancelled {
		c.row.SIPStatus = 487
	}
	c.phase = ended
}

// finish closes what the call still holds and completes its trace. It runs at the
// end of every call, answered or not.
func (c *call) finish() {
	c.leg.Stop()
	c.endWatches()
	_ = c.contain(c.rise)
	c.leg.Close()
	if c.carried != nil {
		c.carried()
	}
	if c.driver != nil {
		_ = c.contain(c.driver.leaveQueue)
		defer c.driver.end()
	}
	_ = c.contain(c.complete)
}

// complete ends the trace.
func (c *call) complete() {
	if c.gone {
		c.log().Info("call goes on at another node")
		c.trail.Leave(c.now())
		c.messages.Close()
		return // with its trace
	}
	c.unkeep()
	c.row.EndedAt = c.now()
	if c.row.Cause == "" {
		c.row.Cause = store.CauseCancelled
	}
	c.step("end", ok, string(c.row.Cause))
	c.tellInviter()
	c.callBack()
	c.trail.End(c.row)
	c.flush()
	c.closeMessages()
	c.log().Info("call ended", "cause", c.row.Cause)
}

// Gone lets a caller go who has given no sign of life for a time, for which it does not pay.
func (c *call) Gone(quiet time.Duration, why string) {
	c.step("media", failed, why)
	if leg, elsewhere := c.seat.(*focusLeg); elsewhere {
		c.collect(leg) // of what the record tells
	}
	c.settle(c.now().Add(-quiet), store.CauseMediaTimeout)
	c.leave(store.CauseMediaTimeout)
}
