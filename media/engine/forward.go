package engine

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/media/session"
)

// forwardInterval is how often a worker passes on the packets of forwarded calls. A wake-up for each packet would cost more than
// the packet itself.
const forwardInterval = FrameTime / 4

// forwardUntil serves the worker's forwarded calls between two ticks. It reports false if ctx is done.
func (e *Engine) forwardUntil(ctx context.Context, due time.Duration, alarm *alarm, by *session.Traffic) bool {
	for at := due - FrameTime + forwardInterval; at < due && by.Forwarded() > 0; at += forwardInterval {
		if !alarm.wait(ctx, at) {
			return false
		}
		begun := e.Now()
		if begun < at+forwardInterval { // else the next pass is due already
			forward(begun, by)
			e.busy.Add(int64(e.Now() - begun))
		}
	}
	return true
}

// forward is one pass. The calls that a panic leaves unserved time out, and return to their mixers.
func forward(now time.Duration, by *session.Traffic) {
	_ = contain.Do("forward media", nil, func() error { by.Forward(now); return nil })
}
