package callflow

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/callflow/signaling"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/store"
)

// earlyTime is how much longer than leg.UnheardTime a carrier is sent audio before the answer, though
// nothing has come from there: gateways to telephone networks often open the way from the caller only then.
const earlyTime = time.Minute

// whereabouts are what is known of where the caller is. Carriers have media at other addresses than
// signaling, and are believed for a while; who gives a password is sent audio where its own comes from.
func (c *call) whereabouts() leg.Peer {
	p := session.Peer{Host: c.signalsFrom()}
	if c.trusted {
		p.Patience = leg.UnheardTime
		if c.number.EarlyMedia {
			p.Patience += earlyTime
		}
	}
	return leg.Peer{Peer: p}
}

// answer opens the media and answers the call. It is false if the call is over.
//
// If the access number says so, the caller hears the prompts and keys in the code before the call is
// answered, and pays nothing until it enters a room. No other node can take over a call that is not
// answered: it is lost with its node.
func (c *call) answer(ctx context.Context, in *signaling.Invite, number store.AccessNumber) bool {
	c.number = number
	if number.Application == store.ApplicationCallback {
		c.ringBack(ctx, in)
		return false
	}
	if number.Application != store.ApplicationConference && c.hops <= 0 {
		c.refuse(in, refusal{status: 483, cause: store.CauseRefused, step: "forward", detail: "the call was passed on too often"})
		return false
	}
	if number.Application == store.ApplicationProgram {
		ctx, cancel := c.engine.forStore(ctx)
		defer cancel()
		if err := c.findProgram(ctx); err != nil {
			c.log().Warn("the number's application cannot be had", "error", err)
			c.refuse(in, refusal{status: 503, cause: store.CauseError, step: "application", detail: "it cannot be had now", retry: refusedPause})
			return false
		}
	}
	if err := c.leg.Open(c.whereabouts()); err != nil {
		c.refuseForPort(in, err, 30*time.Second)
		return false
	}
	if number.Application == store.ApplicationConference {
		in.LeadsToConference()
	}
	description, fits := c.describe(in)
	if !fits {
		return false
	}
	if (c.number.EarlyMedia || number.Application == store.ApplicationForward) && in.Offer() != nil {
		if err := c.leg.Progress(in, description); err != nil {
			c.unanswered(err)
			return false
		}
		c.step("early-media", ok, c.leg.Agreement())
		c.flush()
		return true
	}
	if !c.pickUp(ctx, in, description) {
		return false
	}
	c.isPickedUp(c.leg.Agreement())
	return true
}

// isPickedUp notes that the call is answered.
func (c *call) isPickedUp(detail string) {
	c.answeredAt = c.now()
	c.row.AnsweredAt, c.row.SIPStatus = c.answeredAt, 200
	c.step("answer", ok, detail)
	c.flush()
	c.keep()
}

// answerAtLast answers a call that has been heard so far; false: it cannot go on. A call that is answered
// stays so.
func (c *call) answerAtLast() bool {
	if c.isAnswered() {
		return true
	}
	if err := c.leg.PickUp(); err != nil {
		c.step("answer", failed, err.Error())
		if ended := (*signaling.EndedError)(nil); !errors.As(err, &ended) { // else the end is on its way to us
			c.leave(store.CauseError, prompt.ServiceError)
		}
		return false
	}
	c.isPickedUp("")
	return true
}

func (c *call) isAnswered() bool { return !c.row.AnsweredAt.IsZero() }

// lastStatus is the SIP status with which this side ends the call: of a call that was answered
// it goes into the Reason of the BYE, else it is the final response. Only a fault of ours may
// have the carrier try another node.
func (c *call) lastStatus() int {
	if c.isAnswered() {
		return 200
	}
	if c.row.SIPStatus = cmp.Or(statuses[c.row.Cause], 403); c.driver != nil {
		c.row.SIPStatus = cmp.Or(c.driver.status, c.row.SIPStatus)
	}
	switch c.row.Cause {
	case store.CauseError, store.CauseShutdown, store.CauseNodeFailure:
		c.row.SIPStatus = 503
	}
	return c.row.SIPStatus
}
