package hairpin

import (
	"sync/atomic"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/control"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/store"
)

// end is the call.Part and the call.Recovery of either call of a hairpin.
type end struct {
	call.NopPart
	service *Service
	call    *call.Call
	peer    store.CallID // empty while an outbound call rings

	holdsOther bool

	// The other end reads or sets the following fields.

	hasDialog call.Latch // of an inbound call; it is not set while that is being restored
	reinvited call.Latch // after a failover
	held      atomic.Bool
}

func (s *Service) attach(c *call.Call) *end {
	e := &end{service: s, call: c}
	c.Attach(e)
	c.Failover.Recovery = e
	return e
}

// Other returns the call at the other end of a hairpin, or nil if there is none at this node.
func Other(c *call.Call) *call.Call {
	if e, found := call.Find[*end](c); found {
		return c.Node.Calls.Get(e.peer)
	}
	return nil
}

func (e *end) Describe(v *control.Call) { v.Hairpin = e.peer }

// other returns the other end, or nil if this node does not have it.
func (e *end) other() *end {
	c := e.call.Node.Calls.Get(e.peer)
	if c == nil {
		return nil
	}
	other, _ := call.Find[*end](c)
	return other
}

// Ready passes a hold on: while this call is held in its bridge, the other end holds its own conference or bridge. Otherwise a whole
// room would hear the music on hold.
func (e *end) Ready() func() {
	if held := e.held.Load(); held != e.call.Leg.OnHold() {
		return func() { e.call.Leg.SetHeld(held) }
	}
	m := member.Of(e.call)
	if holds := m.HasJoined() && (m.State().PeerHolds || m.Options.Held); holds != e.holdsOther {
		return func() { e.holdOther(holds) }
	}
	return nil
}

func (e *end) holdOther(on bool) {
	e.holdsOther = on
	if other := e.other(); other != nil {
		other.held.Store(on)
		other.call.Leg.Wake()
	}
}
