package leg

import (
	"context"
	"errors"
	"math"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/sip/signaling"
)

// RTP and RTCP are signs of life. Who holds the call or is muted may send neither: its telephone is asked
// by OPTIONS whether it still knows the call.

// answerTime is how long a telephone has to answer a question: as long as SIP repeats it (RFC 3261
// section 17.1.2.2, timer F).
const answerTime = 32 * time.Second

// Presence tells whether the endpoint is still there, and probes a silent one with OPTIONS.
type Presence struct {
	leg     *Leg
	probes  sync.WaitGroup
	asked   bool      // and has not answered yet
	known   time.Time // when it last knew the call; zero: it was never asked
	doubted time.Time // when it was last asked whether it talks to another node
}

// Presence returns the leg's. The call's turn owns it.
func (l *Leg) Presence() *Presence { return &l.presence }

// Watch looks whether the telephone is still there, and tells the application by Gone when it has given no
// sign of life for limit. It is to be called about once a second.
func (l *Leg) Watch(limit time.Duration) {
	quiet, rightly := l.presence.quiet()
	switch {
	case limit == 0 || quiet <= limit:
	case rightly:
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
	quiet, rightly := l.Quiet()
	since := l.config.Clock.Now().Sub(p.known)
	return since > ackDelay && (rightly || quiet >= since)
}

// quiet is how long there was no sign of life, and whether there need not be one by RTP.
func (p *Presence) quiet() (quiet time.Duration, rightly bool) {
	l := p.leg
	quiet, rightly = l.media.Quiet(l.config.Media.Now())
	return min(quiet, l.config.Clock.Now().Sub(p.known)), rightly
}

// ask asks the telephone whether it knows the call, unless it is being asked.
func (p *Presence) ask(limit time.Duration) {
	l := p.leg
	if p.asked {
		return
	}
	p.asked = true
	p.probes.Go(func() {
		ctx, cancel := context.WithTimeout(l.open, answerTime)
		defer cancel()
		var err error
		_ = l.contain(func() { err = l.Dialog().Alive(ctx) }) // a mistake here is none of the caller's
		l.Do(func() { p.answered(err, limit) })
	})
}

// answered takes what came of the question.
func (p *Presence) answered(err error, limit time.Duration) {
	l := p.leg
	p.asked = false
	quiet, rightly := p.quiet()
	switch {
	case err == nil:
		p.known = l.config.Clock.Now()
	case rightly && quiet > limit: // else it was heard meanwhile
		l.app.Gone(quiet, "no RTP, and the OPTIONS probe failed: "+err.Error())
	}
}

const (
	// stoppedAfter so long without RTP, a telephone may be sending it to another node.
	stoppedAfter = 500 * time.Millisecond
	// doubtEvery is how often it is asked then.
	doubtEvery = 5 * time.Second
)

// Quiet returns how long the endpoint has sent neither RTP nor RTCP, and whether it need not. Any goroutine may call it.
func (l *Leg) Quiet() (quiet time.Duration, rightly bool) {
	if media := l.Live(); media != nil {
		return media.Quiet(l.config.Media.Now())
	}
	return math.MaxInt64, false
}

// HasStopped says whether RTP that should come has stopped coming.
func (l *Leg) HasStopped() bool {
	quiet, rightly := l.Quiet()
	return quiet > stoppedAfter && !rightly
}

// IfOvertaken asks the telephone whether another node has gone on with its call, and if so calls do in turn. It
// does not wait.
func (l *Leg) IfOvertaken(do func()) {
	now := l.config.Clock.Now()
	if now.Sub(l.presence.doubted) < doubtEvery {
		return
	}
	l.presence.doubted = now
	l.presence.probe(doubtEvery, func(ctx context.Context) {
		if l.Dialog().Overtaken(ctx) {
			l.Do(do)
		}
	})
}

// Verify asks the endpoint whether it still knows the call. If it says so or denies it, answered is called in turn. It does not wait.
func (p *Presence) Verify(answered func(known bool)) {
	l := p.leg
	p.probe(answerTime, func(ctx context.Context) {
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

func (p *Presence) probe(timeout time.Duration, ask func(context.Context)) {
	p.probes.Go(func() {
		ctx, cancel := context.WithTimeout(p.leg.open, timeout)
		defer cancel()
		_ = p.leg.contain(func() { ask(ctx) })
	})
}
