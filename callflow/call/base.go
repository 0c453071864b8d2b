package call

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/media/sockets"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Values of store.Call.Direction.
const (
	Inbound  = "in"
	Outbound = "out"
)

// PanicDetail is the trace's detail for a call that a panic ends.
const PanicDetail = "internal error; see the node's log"

// Base is a SIP leg with its record and trace. A Call has one, and so has the call that another node makes to a focus.
type Base struct {
	Node *Node
	Row  store.Call
	// Leg is for the packages of the call core. Applications use the methods of Call.
	Leg *leg.Leg
	// Stopping is set when the node stops.
	Stopping Latch

	trace      trace
	challenged bool // its record is held back by Node.challenges
}

// Now returns the time with its monotonic reading, so that setting the system clock changes no duration.
func (b *Base) Now() time.Time { return b.Node.Clock.Now() }

// Shutdown asks the call to end because the node stops. Any goroutine may call it.
func (b *Base) Shutdown() {
	b.Stopping.Set()
	b.Leg.Wake()
}

// Contain runs f and turns a panic into an error, so that it ends no other call.
func (b *Base) Contain(f func()) error {
	return contain.Do("call", b.Node.Logger, func() error { f(); return nil })
}

// Reject sends a final response, and notes it in the trace and the log.
func (b *Base) Reject(in *signaling.Invite, r *Rejection) {
	b.Step(r.Step, Refused, r.Detail)
	b.Row.SIPStatus, b.Row.Cause = r.Status, cmp.Or(r.Cause, store.CauseRefused)
	b.challenged = r.Challenge && b.Node.challenges.begin(b)
	if err := in.Reject(signaling.Rejection{Status: r.Status, RetryAfter: r.RetryAfter, Headers: r.Headers}); err != nil {
		b.Log().Debug("sending the rejection failed", "error", err)
	}
	if !b.challenged {
		b.Log().Info("call refused", "status", r.Status, "step", r.Step, "detail", r.Detail)
	}
}

// StoreFailed logs a failed database query, and returns the rejection for it.
func (b *Base) StoreFailed(step string, err error) *Rejection {
	b.Log().Error("call refused: database query failed", "step", step, "error", err)
	return &Rejection{Status: 503, Cause: store.CauseError, Step: step, Detail: "the database is unavailable", RetryAfter: RetryAfter}
}

// NoPort logs that the RTP ports are exhausted, and returns the rejection for it.
func (b *Base) NoPort(err error, retryAfter time.Duration) *Rejection {
	b.Log().Error("call refused: no RTP port is free; give the node more with --rtp", "error", err)
	return &Rejection{Status: 503, Cause: store.CauseError, Step: "media", Detail: "no RTP port is free", RetryAfter: retryAfter}
}

// Negotiate returns our session description for an INVITE, or the reason to reject it.
func (b *Base) Negotiate(in *signaling.Invite) ([]byte, *Rejection) {
	description, err := b.Leg.Describe(in)
	if err == nil {
		return description, nil
	}
	if errors.Is(err, sockets.ErrNoPort) {
		// No shared port can tell this caller from others. The pause is short because a proxy sends no calls at all during it.
		return nil, b.NoPort(err, time.Second)
	}
	why := b.Leg.Explain(err)
	warning := signaling.Header{Name: "Warning", Value: why.Warning}
	return nil, &Rejection{Status: why.Status, Step: "offer", Detail: err.Error(), Headers: []signaling.Header{warning}}
}

// AnswerInvite sends the 200 and waits for the ACK. It returns false if the call has failed.
func (b *Base) AnswerInvite(ctx context.Context, in *signaling.Invite, description []byte) bool {
	err := b.Leg.Answer(ctx, in, description)
	switch {
	case err == nil:
		return true
	case errors.Is(err, leg.ErrUnusableAnswer):
		b.Step("answer", Failed, err.Error())
		b.Row.Cause = store.CauseError
		b.Leg.Hangup(200, leg.ErrUnusableAnswer.Error())
	default:
		b.cancelled(err)
	}
	return false
}

func (b *Base) cancelled(err error) {
	b.Step("answer", Failed, err.Error())
	b.Row.Cause = store.CauseCancelled
	if errors.Is(err, signaling.ErrCancelled) {
		b.Row.SIPStatus = 487
	}
}

// Setup runs the setup of an inbound call, which reports whether the call goes on. After a panic the call is rejected or,
// if it has a dialog, hung up.
func (b *Base) Setup(in *signaling.Invite, setup func() bool) (established bool) {
	if b.Contain(func() { established = setup() }) == nil {
		return established
	}
	if b.Leg.Dialog() == nil {
		b.Reject(in, &Rejection{Status: 500, Cause: store.CauseError, Step: "panic", Detail: PanicDetail})
		return false
	}
	b.Step("panic", Failed, PanicDetail)
	b.Row.Cause = store.CauseError
	b.Leg.Hangup(200, string(store.CauseError))
	return false
}
