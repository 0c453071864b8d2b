package callflow

import (
	"context"
	"errors"
	"net/netip"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/callflow/signaling"
	"github.com/conclave-voice/conclave/media/sockets"
	"github.com/conclave-voice/conclave/store"
)

// line is what every call has: a telephone, and a trace.
type line struct {
	trace
	leg  *leg.Leg
	stop chan struct{} // closed by shutdown
	halt sync.Once
}

// newLine is a line of which nothing is known but a row.
func newLine(e *Engine, row store.Call, legs leg.Config, app leg.Application) line {
	return line{trace: trace{engine: e, row: row}, leg: leg.New(legs, app), stop: make(chan struct{})}
}

// shutdown asks the call to end because the node stops.
func (l *line) shutdown() {
	l.halt.Do(func() { close(l.stop) })
	l.leg.Wake()
}

// signalsFrom is where the telephone's signaling comes from.
func (l *line) signalsFrom() netip.Addr {
	from, _ := netip.ParseAddrPort(l.row.Source)
	return from.Addr()
}

// refuse tells the caller, the trace and the log.
func (l *line) refuse(in *signaling.Invite, r refusal) {
	l.step(r.step, refused, r.detail)
	l.row.SIPStatus, l.row.Cause = r.status, r.cause
	l.reject(in, signaling.Rejection{Status: r.status, RetryAfter: r.retry, Headers: r.headers})
	l.log().Info("call refused", "status", r.status, "step", r.step, "detail", r.detail)
}

func (l *line) reject(in *signaling.Invite, r signaling.Rejection) {
	if err := in.Reject(r); err != nil {
		l.log().Debug("refusal not sent", "error", err)
	}
}

// describe makes our session description, or refuses the call.
func (l *line) describe(in *signaling.Invite) ([]byte, bool) {
	description, err := l.leg.Describe(in)
	if err == nil {
		return description, true
	}
	if errors.Is(err, sockets.ErrNoPort) {
		l.refuseForPort(in, err, portPause)
		return nil, false
	}
	why := l.leg.Explain(err)
	l.refuse(in, refusal{status: why.Status, cause: store.CauseRefused, step: "offer", detail: err.Error(),
		headers: []signaling.Header{{Name: "Warning", Value: why.Warning}}})
	return nil, false
}

// portPause is when a caller should try again who cannot be told from others. It is short: a proxy sends this node no calls at all for that time.
const portPause = time.Second

// refuseForPort refuses a call whose audio has no place.
func (l *line) refuseForPort(in *signaling.Invite, why error, retry time.Duration) {
	l.log().Error("a call is refused: give the node more ports with --rtp", "error", why)
	l.refuse(in, refusal{status: 503, cause: store.CauseError, step: "media", detail: "no RTP port is free", retry: retry})
}

// pickUp answers an INVITE; false: the call has come to nothing.
func (l *line) pickUp(ctx context.Context, in *signaling.Invite, description []byte) bool {
	err := l.leg.Answer(ctx, in, description)
	switch {
	case err == nil:
		return true
	case errors.Is(err, leg.ErrUnusableAnswer):
		l.step("answer", failed, err.Error())
		l.row.Cause = store.CauseError
		l.leg.Hangup(200, leg.ErrUnusableAnswer.Error())
	default:
		l.unanswered(err)
	}
	return false
}

// unanswered notes why a call has not come about.
func (l *line) unanswered(err error) {
	l.step("answer", failed, err.Error())
	l.row.Cause = store.CauseCancelled
	if errors.Is(err, signaling.ErrCancelled) {
		l.row.SIPStatus = 487
	}
}

// decide answers an INVITE, or refuses it, by f, which says whether the call is answered.
// Where that panics the caller is refused, or hung up if it had been answered.
func (l *line) decide(in *signaling.Invite, f func() bool) (answered bool) {
	if l.contain(func() { answered = f() }) == nil {
		return answered
	}
	if l.leg.Dialog() == nil {
		l.refuse(in, refusal{status: 500, cause: store.CauseError, step: "panic", detail: mistake})
		return false
	}
	l.step("panic", failed, mistake)
	l.row.Cause = store.CauseError
	l.leg.Hangup(200, string(store.CauseError))
	return false
}
