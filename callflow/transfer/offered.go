package transfer

import (
	"sync"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// Offered is the call.Event of a received REFER. A part that consumes it handles the REFER in place of this package, and must call
// Finish. The 202 waits for that, because many phones hang up as soon as they get it. Any goroutine may use it.
type Offered struct {
	signaling.ReferDetails
	User string // of the Refer-To URI

	sub      *subscription
	once     sync.Once
	finished chan struct{}
}

// offer reports whether a part of the call has taken a REFER.
func offer(c *call.Call, sub *subscription) bool {
	o := &Offered{ReferDetails: *sub.to.Refer, User: sub.to.User, sub: sub, finished: make(chan struct{})}
	taken := c.Emit(o)
	if taken {
		c.Leg.DelayAccept(o.finished)
	}
	return taken
}

// Finish sends the final NOTIFY, or lets the subscription expire if status is 0. Only its first call counts. It does not wait.
func (o *Offered) Finish(status int) {
	o.once.Do(func() {
		if status != 0 {
			o.sub.notify(status)
		}
		close(o.finished)
	})
}

// Finished reports whether Finish has been called.
func (o *Offered) Finished() bool { return pacing.IsClosed(o.finished) }

// Flush waits until the NOTIFYs have been answered or have timed out. Finish must have been called.
func (o *Offered) Flush() { o.sub.flush() }
