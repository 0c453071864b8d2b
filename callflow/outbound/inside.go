package outbound

import (
	"context"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/store"
)

// Inside connects a call to one of our own numbers or rooms, without a carrier.
type Inside interface {
	// Dial returns when the number's application has answered. Its errors are those of leg.Leg.Dial.
	Dial(ctx context.Context, c *call.Call, to dialplan.Target, caller store.CallerIdentity, hops int) error
}

// ringInside reports whether one of our own numbers has answered.
func (a *attempt) ringInside(ctx context.Context) bool {
	c, inside := a.call, a.dialer.config.Inside
	ctx, stop := a.withRingTimeout(ctx)
	defer stop()
	outcome, status, reason := trunk.OutcomeOf(inside.Dial(ctx, c, a.target, a.in.Caller, a.in.hops()))
	c.Step("inside", string(outcome), reason)
	if outcome != trunk.Answered {
		c.Row.SIPStatus, c.Row.Cause = status, CauseOf(outcome)
		return false
	}
	c.MarkAnswered(c.Leg.Agreement(), func() { c.Charge.Stay.Answered(context.Background(), c.AnsweredAt(), nil) })
	return true
}
