package leg

import (
	"context"
	"errors"
	"math"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/sip/signaling"
)

// RTP and RTCP are signs of life. An endpoint that holds or is muted may send neither, so it is probed with an in-dialog OPTIONS.

// probeTimeout bounds a probe. It equals SIP's retransmission time (RFC 3261 section 17.1.2.2, timer F).
const probeTimeout = 32 * time.Second

// Presence tracks whether the endpoint is alive, and probes a silent one with OPTIONS.
type Presence struct {
	leg              *Leg
	probes           sync.WaitGroup
	asked            bool      // a probe is pending
	known            time.Time // last successful probe; zero: never probed
	takeoverProbedAt time.Time // last probe for a takeover by another node
}

// Presence returns the leg's Presence, which the call's turn owns.
func (l *Leg) Presence() *Presence { return &l.presence }

// Watch calls Application.Gone once the endpoint has given no sign of life for limit. Call it about once a second.
func (l *Leg) Watch(limit time.Duration) {
	quiet, expected := l.presence.quiet()
	switch {
	case limit == 0 || quiet <= limit:
	case expected:
		l.presence.ask(limit)
	default:
		l.app.Gone(quiet, "no RTP for "+limit.String())
	}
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

// MissedAnswer reports whether a caller has sent neither an ACK nor media since PickUp. It may have been gone before.
func (p *Presence) MissedAnswer() bool {
	l := p.leg
	if d := l.Dialog(); d == nil || d.Confirmed() {
		return false
	}
	quiet, expected := l.Quiet()
	since := l.config.Clock.Now().Sub(p.known)
	return since > ackDelay && (expected || quiet >= since)
}

// quiet returns the time since the last sign of life, and whether the absence of RTP is expected.
func (p *Presence) quiet() (quiet time.Duration, expected bool) {
	l := p.leg
	quiet, expected = l.media.Quiet(l.config.Media.Now())
	return min(quiet, l.config.Clock.Now().Sub(p.known)), expected
}

// ask probes the endpoint, unless a probe is pending.
func (p *Presence) ask(limit time.Duration) {
	l := p.leg
	if p.asked {
		return
	}
	p.asked = true
	p.probes.Go(func() {
		ctx, cancel := context.WithTimeout(l.open, probeTimeout)
		defer cancel()
		var err error
		_ = l.contain(func() { err = l.Dialog().Alive(ctx) }) // a panic here must not count against the caller
		l.Do(func() { p.answered(err, limit) })
	})
}

// answered handles a probe's result.
func (p *Presence) answered(err error, limit time.Duration) {
	l := p.leg
	p.asked = false
	quiet, expected := p.quiet()
	switch {
	case err == nil:
		p.known = l.config.Clock.Now()
	case expected && quiet > limit: // else it was heard meanwhile
		l.app.Gone(quiet, "no RTP, and the OPTIONS probe failed: "+err.Error())
	}
}

const (
	// stoppedAfter is the RTP silence after which an endpoint may be sending to another node.
	stoppedAfter = 500 * time.Millisecond
	// takeoverProbeInterval is how often it is probed then.
	takeoverProbeInterval = 5 * time.Second
)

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

// IfTakenOver probes the endpoint, and calls do in turn if another node has taken over its call. It does not block.
func (l *Leg) IfTakenOver(do func()) {
	now := l.config.Clock.Now()
	if now.Sub(l.presence.takeoverProbedAt) < takeoverProbeInterval {
		return
	}
	l.presence.takeoverProbedAt = now
	l.presence.probe(takeoverProbeInterval, func(ctx context.Context) {
		if l.Dialog().Overtaken(ctx) {
			l.Do(do)
		}
	})
}

// Verify probes whether the endpoint still knows the call. After a definite response it calls answered in turn. It does not block.
func (p *Presence) Verify(answered func(known bool)) {
	l := p.leg
	p.probe(probeTimeout, func(ctx context.Context) {
		err := l.Dialog().Alive(ctx)
		if refused, is := errors.AsType[*signaling.StatusError](err); is && refused.Status == 481 {
			l.Do(func() { answered(false) })
		} else if err == nil {
			l.Do(func() {
				p.known = l.config.Clock.Now()
				answered(true)
			})
		}
	})
}

// Ping calls alive in turn if the endpoint responds to a probe. Unlike Verify, that does not put the media timeout off.
func (p *Presence) Ping(alive func()) {
	p.probe(probeTimeout, func(ctx context.Context) {
		if err := p.leg.Dialog().Alive(ctx); err == nil {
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
