package call

import (
	"cmp"
	"context"
	"errors"

	"github.com/conclave-voice/conclave/sip/ladder"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// PassOn notes how the other leg of a two-party call has ended. If this call is released for that cause, or because its customer
// application has nothing more to do, its endpoint gets the same final status and Q.850 cause.
func (c *Call) PassOn(other store.Ending) { c.otherLeg = other }

// HangupCause returns the Q.850 cause with which the endpoint has hung up, or 0. Any goroutine may call it.
func (c *Call) HangupCause() store.Q850 { return store.Q850(c.Leg.HangupCause.Load()) }

// recordsCause makes dial record the Q.850 cause of its latest final response.
func (c *Call) recordsCause(dial ladder.Dial) ladder.Dial {
	return func(ctx context.Context, r signaling.DialRequest, h signaling.DialogHandler) (*signaling.Dialog, []byte, error) {
		dialog, answer, err := dial(ctx, r, h)
		c.Row.Q850 = 0
		if refused, is := errors.AsType[*signaling.StatusError](err); is {
			c.Row.Q850 = store.Q850(refused.Q850)
		}
		return dialog, answer, err
	}
}

// StatusOf returns the SIP status for a release cause, or 0 if it has none of its own.
func StatusOf(cause store.ReleaseCause) int { return statuses[cause] }

var statuses = map[store.ReleaseCause]int{
	store.CauseBusy: 486, store.CauseNoAnswer: 480, store.CauseNoNumber: 404, store.CauseFunds: 402, store.CauseDeclined: 603,
	store.CauseProgram: 603, store.CauseProgramFailed: 480, store.CauseBlocked: 403,
}

// disconnect sends the BYE or, before the answer, the final response, and records what it says. Only our own failures get a 503,
// which makes a carrier try another node.
func (c *Call) disconnect() {
	row, other := &c.Row, c.otherLeg
	if c.RejectStatus != 0 || row.Cause != other.Cause && row.Cause != store.CauseProgram {
		other = store.Ending{}
	}
	status := 200
	row.Q850 = other.Q850
	if !c.Answered() {
		status = cmp.Or(c.RejectStatus, other.Status, StatusOf(other.Cause), StatusOf(row.Cause), 403)
		switch row.Cause {
		case store.CauseError, store.CauseOutage, store.CauseShutdown, store.CauseNodeFailure:
			status = 503
		}
		row.SIPStatus = status
	}
	c.Disconnect(signaling.ReasonFor(status, uint8(row.Q850), string(row.Cause)))
}

// endDetail returns the detail of the trace's last step.
func endDetail(row store.Call) string {
	if row.Q850 == 0 {
		return string(row.Cause)
	}
	return string(row.Cause) + ", Q.850 cause " + row.Q850.String()
}
