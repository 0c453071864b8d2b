package call

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/sip/ladder"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

type state uint8

const (
	active state = iota
	releasing
	ended
)

// ErrEnded is returned by InTurn for a call that is no longer active.
var ErrEnded = errors.New("the call has ended")

// Call is a call that this node has received or made.
type Call struct {
	Base
	Party     Party
	Target    dialplan.Handler // the zero value for an outbound call
	Payer     Payer
	Audio     Audio
	Charge    Charge
	Failover  Failover
	Cancelled Cancellation
	// RejectStatus is the final response if the call is released before its answer; 0 picks one by the cause.
	RejectStatus int

	app          App
	otherLeg     store.Ending           // see PassOn
	parts        atomic.Pointer[[]Part] // the newest first; copied on write
	reception    reception
	state        state
	stopHandled  bool
	listed       bool          // in Node.Calls, and guarded by its lock
	closed       chan struct{} // likewise; nil while nobody waits for the end
	answeredAt   time.Time     // by this node's clock, whichever node answered
	hangUpAt     time.Time     // at the latest, while releasing
	live         atomic.Pointer[callinfo.Call]
	renegotiated atomic.Pointer[func()]
}

// NewCall returns a call that has only its record. It must get an application before Begin, and be closed in the end.
func (n *Node) NewCall(row store.Call) *Call {
	c := &Call{Base: Base{Node: n, Row: row}}
	c.Audio.call, c.Charge.call, c.Failover.call, c.Failover.ringing.call = c, c, c, c
	c.Failover.handover.call, c.Failover.site.call, c.Failover.answering.call = c, c, c
	c.parts.Store(&[]Part{})
	c.trace.messages = n.Tracing.Messages.Claim(row.SIPCallID, c.remotePeer())
	c.Inherit(row.Root)
	c.Leg = leg.New(&n.Legs, legEvents{c})
	c.Leg.Dialer = c.dial
	return c
}

// dial places the call of an outbound leg, and records what becomes of it.
func (c *Call) dial(ctx context.Context, r signaling.DialRequest, h signaling.DialogHandler) (*signaling.Dialog, []byte, error) {
	dial := c.Failover.ringing.dials(c.recordsCause(c.emitsResponses(c.Node.Legs.Dial)))
	return c.trace.messages.Dials(dial, ladder.Carrier)(ctx, r, h)
}

// Switch replaces the call's application. It does not start the new one.
func (c *Call) Switch(app App) (previous App) {
	previous, c.app = c.app, app
	return previous
}

// Attach adds a part, which gets events before all earlier ones. Any goroutine may call it.
func (c *Call) Attach(p Part) {
	for {
		if old := c.parts.Load(); c.parts.CompareAndSwap(old, new(append([]Part{p}, *old...))) {
			return
		}
	}
}

// Find returns the call's part of a type, but never its App. Any goroutine may call it.
func Find[T Part](c *Call) (part T, found bool) {
	for _, p := range *c.parts.Load() {
		if part, found = p.(T); found {
			break
		}
	}
	return part, found
}

// FindInTurn is Find for a type that the App may have too. Only the call's turn may call it.
func FindInTurn[T Part](c *Call) (part T, found bool) {
	if part, found = Find[T](c); !found {
		part, found = c.app.(T)
	}
	return part, found
}

// handlers yields the parts and then the application.
func (c *Call) handlers(yield func(Part) bool) {
	for _, p := range *c.parts.Load() {
		if !yield(p) {
			return
		}
	}
	if c.app != nil {
		yield(c.app)
	}
}

// Emit passes an event to the parts and then the application, and reports whether one has consumed it.
func (c *Call) Emit(e Event) (consumed bool) {
	for p := range c.handlers {
		if p.Handle(e) {
			return true
		}
	}
	return false
}

// broadcast is Emit for an event that every part must get.
func (c *Call) broadcast(e Event) {
	for p := range c.handlers {
		_ = c.Contain(func() { p.Handle(e) })
	}
}

// Begin starts the application of a call whose media is established. It does not wait. The call closes itself when it ends.
func (c *Call) Begin() {
	c.Leg.Begin(func() {
		c.Leg.Attach()
		c.app.Start()
		c.Failover.saveChanges()
	}, c.Close)
}

// Active reports whether the call is neither being released nor ended.
func (c *Call) Active() bool { return c.state == active }

// ShuttingDown reports whether the call has begun to end because its node stops.
func (c *Call) ShuttingDown() bool { return c.stopHandled }

// Do queues f for the call's turn, or drops it if the call is closed. Any other goroutine may call it.
func (c *Call) Do(f func()) { c.Leg.Do(f) }

// Wake has the call ask its parts for work; see Part.Ready. Any goroutine may call it.
func (c *Call) Wake() { c.Leg.Wake() }

// Done returns a channel that is closed when the call takes no more turns. Any goroutine may call it.
func (c *Call) Done() <-chan struct{} { return c.Leg.Closed() }

// InTurn runs f on the turn of an active call, and waits for it. Any other goroutine may call it.
func (c *Call) InTurn(f func() error) error {
	done := make(chan error, 1)
	c.Do(func() {
		if !c.Active() {
			done <- ErrEnded
			return
		}
		done <- f()
	})
	select {
	case err := <-done:
		return err
	case <-c.Done():
	}
	select {
	case err := <-done:
		return err
	default:
		return ErrEnded
	}
}

// Pause blocks for a time. It returns false if the node stops meanwhile.
func (c *Call) Pause(d time.Duration) bool {
	timer := c.Node.Clock.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.Chan():
		return true
	case <-c.Stopping.Done():
		return false
	}
}

// OnRenegotiation sets a function that runs after each offer and answer, on the negotiating goroutine. nil removes it.
func (c *Call) OnRenegotiation(f func()) { c.renegotiated.Store(&f) }
