package leg

import (
	"cmp"
	"context"
	"errors"
	"math"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/sip/signaling"
)

// RTP and RTCP are signs of life. An endpoint that holds or is muted may send neither, and need not signal its mute. So a silent one is
// audited before it is given up, and an audit that succeeds is a sign of life too.

const (
	// probeTimeout bounds a probe. It equals SIP's retransmission time (RFC 3261 section 17.1.2.2, timer F).
	probeTimeout = 32 * time.Second
	// auditTimeout bounds an audit. It allows for an UPDATE, all retransmissions of a re-INVITE, and an INFO.
	auditTimeout = probeTimeout + 3*time.Second
	// auditPause is the least time between two audits in one silence.
	auditPause = 10 * time.Second
)

// Presence tracks whether the endpoint is alive, and probes a silent one.
type Presence struct {
	leg      *Leg
	probes   sync.WaitGroup
	known    time.Time // last successful audit, or pickedUp
	pickedUp time.Time // zero unless the answer has followed early media
	auditing bool      // an audit is pending
	sentBye  bool
	withheld time.Time // see WithheldSince
	silence  *silence  // nil while no audit is due
}

// silence has the audits since the last sign of life.
type silence struct {
	began   time.Time // when the first audit was due
	audited time.Time // when the last one was sent
	failure error     // of the last one that has ended
}

// Presence returns the leg's Presence, which the call's turn owns.
func (l *Leg) Presence() *Presence { return &l.presence }

// Watch calls Application.Gone once the endpoint has given no sign of life for limit, and has failed an audit. Call it about once a
// second. contested reports whether another node may have taken the call over.
func (l *Leg) Watch(limit time.Duration, contested func() bool) {
	p, now := &l.presence, l.config.Clock.Now()
	quiet, expected := p.quiet()
	if limit == 0 || quiet <= auditAfter(limit, expected) {
		p.silence = nil
		return
	}
	if d := l.Dialog(); d == nil || d.Flow().WebSocket() && !expected { // a muted browser sends RTCP, so this one has lost its media path
		if quiet > limit {
			l.app.Gone(quiet, "no RTP for "+limit.String())
		}
		return
	}
	if p.silence == nil {
		p.silence = &silence{began: now}
	}
	s := p.silence
	overdue := now.Sub(s.began) > auditTime(limit, expected)
	switch {
	case quiet > limit && s.failure != nil && (overdue || !deservesRetry(s.failure, expected)):
		l.app.Gone(quiet, "no RTP for "+limit.String()+", and the endpoint does not confirm the call: "+s.failure.Error())
	case quiet > limit && overdue:
		l.app.Gone(quiet, "no RTP for "+limit.String()+", and no response from the endpoint")
	case !p.auditing && now.Sub(s.audited) >= auditPause:
		s.audited = now
		p.audit(s, contested())
	}
}

// deservesRetry reports whether an endpoint keeps its call beyond the limit, although an audit has failed. A signalled silence is first
// audited at the limit, and one refusal by a proxy that is busy for a moment must not end a call on hold.
func deservesRetry(failure error, expected bool) bool {
	refused, isRefusal := errors.AsType[*signaling.StatusError](failure)
	return expected && isRefusal && refused.Status != 481 && refused.Status != 408
}

// auditAfter returns the silence after which an endpoint is audited. One that should send RTP is audited early, so that a dead one is
// released at about the limit.
func auditAfter(limit time.Duration, expected bool) time.Duration {
	if expected {
		return limit
	}
	return max(limit/2, limit-probeTimeout)
}

// auditTime returns how long an endpoint may take to respond: a whole audit, unless the operator wants lost calls to end sooner.
func auditTime(limit time.Duration, expected bool) time.Duration {
	if expected {
		return auditTimeout
	}
	return min(auditTimeout, limit)
}

// audit asks the endpoint to confirm the call. It does not block.
func (p *Presence) audit(s *silence, contested bool) {
	l, dialog := p.leg, p.leg.Dialog()
	p.auditing = true
	p.probe(auditTimeout, func(ctx context.Context) {
		var err error
		_ = l.contain(func() { err = dialog.Audit(ctx, contested) }) // a panic here must not count against the caller
		l.Do(func() {
			p.auditing, s.failure = false, err
			if err == nil {
				p.known = l.config.Clock.Now()
			}
		})
	})
}

// Absence returns how long an endpoint that should send RTP has given no sign of life, or 0. It is at most limit.
func (p *Presence) Absence(limit time.Duration) time.Duration {
	if !p.leg.HasStopped() || p.leg.Live() == nil {
		return 0
	}
	quiet, _ := p.quiet()
	return min(quiet, limit)
}

// ackDelay is how long an ACK may be on its way: the 200 has been sent three times by then.
const ackDelay = 2 * time.Second

// MissedAnswer reports whether a caller has sent neither an ACK nor media since PickUp. It may have been gone before. An audit proves
// nothing here, because a phone that still rings answers that too. A BYE does: such a phone would send a CANCEL.
func (p *Presence) MissedAnswer() bool {
	l := p.leg
	if d := l.Dialog(); d == nil || d.Confirmed() || p.sentBye {
		return false
	}
	since := l.config.Clock.Now().Sub(p.pickedUp) // before Quiet, so that a delay between the two cannot look like media after the answer
	quiet, expected := l.Quiet()
	return since > ackDelay && (quiet >= since || expected && p.LastMedia().IsZero())
}

// stoppedWithoutACK reports whether the media of a caller has stopped while its ACK is missing. If that never comes, the call is charged
// only until the last packet.
func (p *Presence) stoppedWithoutACK() bool {
	l := p.leg
	if d := l.Dialog(); d == nil || d.Confirmed() {
		return false
	}
	quiet, expected := l.Quiet()
	return !expected && min(quiet, l.config.Clock.Now().Sub(p.pickedUp)) > ackDelay
}

// AwaitAnswerReceipt withholds the audio for as long as a missing ACK may make the time free. Call it about once a second after the
// answer. When it resumes the audio it returns since when that was withheld, and otherwise zero.
func (p *Presence) AwaitAnswerReceipt() (withheld time.Time) {
	switch media := p.leg.Live(); {
	case media == nil:
	case p.MissedAnswer() || p.stoppedWithoutACK():
		media.Withhold(p.leg.config.Media.Now())
		p.withheld = cmp.Or(p.withheld, p.leg.config.Clock.Now())
	case !p.withheld.IsZero():
		media.Withhold(0)
		withheld, p.withheld = p.withheld, time.Time{}
	}
	return withheld
}

// WithheldSince returns since when AwaitAnswerReceipt withholds the audio, or zero.
func (p *Presence) WithheldSince() time.Time { return p.withheld }

// LastMedia returns when the endpoint has last sent RTP or RTCP, or zero if it has never sent RTP.
func (p *Presence) LastMedia() time.Time {
	if media := p.leg.Live(); media == nil || media.Stats().Received == 0 {
		return time.Time{}
	}
	quiet, _ := p.leg.Quiet()
	return p.leg.config.Clock.Now().Add(-quiet)
}

// quiet returns the time since the last sign of life, and whether the absence of RTP is expected.
func (p *Presence) quiet() (quiet time.Duration, expected bool) {
	l := p.leg
	quiet, expected = l.media.Quiet(l.config.Media.Now())
	return min(quiet, l.config.Clock.Now().Sub(p.known)), expected
}

// stoppedAfter is the silence after which RTP counts as stopped.
const stoppedAfter = 500 * time.Millisecond

// Quiet returns how long the endpoint has sent neither RTP nor RTCP, and whether that is expected. Any goroutine may call it.
func (l *Leg) Quiet() (quiet time.Duration, expected bool) {
	if media := l.Live(); media != nil {
		return media.Quiet(l.config.Media.Now())
	}
	return math.MaxInt64, false
}

// HasStopped reports whether expected RTP has stopped.
func (l *Leg) HasStopped() bool {
	quiet, expected := l.Quiet()
	return quiet > stoppedAfter && !expected
}

// optionsTimeout allows for two retransmissions.
const optionsTimeout = 2 * time.Second

// Verify probes whether the endpoint has ended the call. After a definite response it calls answered in turn. It does not block.
// The response may be a proxy's, so it is no sign of life. Some phones ignore OPTIONS in a call, or answer it with 481, so an audit has
// the last word. contested is as in Watch.
func (p *Presence) Verify(contested bool, answered func(known bool)) {
	l := p.leg
	denies := func(err error) bool {
		refused, is := errors.AsType[*signaling.StatusError](err)
		return is && refused.Status == 481
	}
	p.probe(auditTimeout, func(ctx context.Context) {
		briefly, cancel := context.WithTimeout(ctx, optionsTimeout)
		defer cancel()
		err := l.Dialog().Alive(briefly)
		denied := denies(err)
		if err != nil {
			err = l.Dialog().Audit(ctx, contested)
		}
		if err == nil || denied || denies(err) {
			l.Do(func() { answered(err == nil) })
		}
	})
}

// Ping calls alive in turn if the endpoint responds to an empty INFO. That does not put the media timeout off.
func (p *Presence) Ping(alive func()) {
	p.probe(probeTimeout, func(ctx context.Context) {
		if err := p.leg.Dialog().Ping(ctx); err == nil {
			p.leg.Do(alive)
		}
	})
}

func (p *Presence) probe(timeout time.Duration, ask func(context.Context)) {
	p.probes.Go(func() {
		ctx, cancel := context.WithTimeout(p.leg.open, timeout)
		defer cancel()
		_ = p.leg.contain(func() { ask(ctx) })
	})
}
