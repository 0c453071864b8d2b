package hairpin

import (
	"cmp"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/store"
)

// end is the call.Part and the call.Recovery of either call of a hairpin.
type end struct {
	call.NopPart
	service *Service
	call    *call.Call
	peer    store.CallID // empty while an outbound call rings
	origin  nodeRun      // that a restored call comes from

	callerCodecs offeranswer.Codecs
	holdsOther   bool
	leftBridge   bool         // the party that it has met there is gone, and Ready has yet to see that
	peerParty    roster.Party // the last one that this call has met in a bridge
	chargedUntil time.Time    // zero unless its stay has ended in an outage

	// The other end reads or sets the following fields.

	hasDialog call.Latch // of an inbound call; it is not set while that is being restored
	reinvited call.Latch // after a failover
	replaced  call.Latch // see Replaced
	held      atomic.Bool
	caller    atomic.Pointer[store.CallID] // as in Saved
	use       atomic.Pointer[roster.Use]   // of an inbound call; see Declare
	ourFault  atomic.Pointer[time.Time]    // see OurFaultBeyond
	beyond    atomic.Pointer[time.Time]    // the beginning of the other end's outage
	orphaned  atomic.Pointer[time.Time]    // when the other end was found to have ended at another node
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

// CallerCodecs returns the codecs of the party for which a hairpin was made. It returns "" after a failover.
func CallerCodecs(c *call.Call) offeranswer.Codecs {
	if e, found := call.Find[*end](c); found {
		return e.callerCodecs
	}
	return ""
}

// Replaced reports whether another party has taken the place of an inbound call's hairpin in the caller's bridge.
func Replaced(c *call.Call) bool {
	e, found := call.Find[*end](c)
	return found && e.replaced.IsSet()
}

// Declare tells the caller's bridge what the service that an inbound call has reached does with the conversation. It does nothing
// unless the call is a hairpin.
func Declare(c *call.Call, use roster.Use) {
	if e, found := call.Find[*end](c); found {
		e.use.Store(&use)
		if other := e.other(); other != nil {
			other.call.Wake()
		}
	}
}

func (e *end) Describe(v *callinfo.Call) { v.Hairpin = e.peer }

// other returns the other end, or nil if this node does not have it.
func (e *end) other() *end {
	c := e.call.Node.Calls.Get(e.peer)
	if c == nil {
		return nil
	}
	other, _ := call.Find[*end](c)
	return other
}

// Handle passes the other party of this call's bridge on to the other end, which then stands for that party.
func (e *end) Handle(event call.Event) bool {
	switch event := event.(type) {
	case member.Reset:
		e.leftBridge = true
	case call.Tick:
		e.tellOutage()
		e.endIfOrphaned(event.Now)
	case call.Releasing:
		if other := e.other(); other != nil && event.Cause == store.CauseLeft {
			other.replaced.Set()
		}
	case call.Vanishing:
		if other := e.other(); other != nil && e.call.Failover.EndedElsewhere() {
			other.orphaned.Store(new(e.call.Now()))
		}
	case call.Settling:
		if !event.Until.IsZero() && e.call.Now().Sub(event.Until) >= ending.MinOutage {
			e.chargedUntil = event.Until
		}
		e.tellOutage()
	}
	changed, is := event.(member.Changed)
	party, before := changed.State.Bridge.Get().Peer.Person(), e.peerParty
	if !is || party.Participant == "" || party == before {
		return false
	}
	e.leftBridge = before.Participant != "" && party.Participant != before.Participant
	e.peerParty = party
	e.noteCaller(party)
	other, customer := e.other(), member.Of(e.call).Room().CustomerID
	// The INVITE has named the first caller, as its originator chose.
	if first := before.Participant == ""; other == nil || first && e.call.Outgoing() || member.Of(e.call).Policy().AppControlled && first {
		return false
	}
	e.call.Node.Tasks.Go("hairpin", func() {
		other.call.Do(func() {
			if cmp.Or(other.call.Payer.Customer, other.call.Target.CustomerID) == customer { // no other customer learns of its users
				member.Of(other.call).Identity.Represent(party)
			}
		})
	})
	return false
}

// tellOutage keeps the other call from being charged for a time in which this one has nobody to talk to, or is not charged itself.
func (e *end) tellOutage() {
	if other := e.other(); other != nil {
		other.ourFault.Store(new(member.Of(e.call).OurFault()))
		other.beyond.Store(new(call.Earliest(member.Of(e.call).Outage(), e.chargedUntil)))
	}
}

// OutageBeyond implements member.Hairpin.
func (e *end) OutageBeyond() time.Time { return *cmp.Or(e.beyond.Load(), &time.Time{}) }

// OurFaultBeyond implements member.Hairpin.
func (e *end) OurFaultBeyond() time.Time { return *cmp.Or(e.ourFault.Load(), &time.Time{}) }

// Ready passes a hold on: while this call is held in its bridge, the other end holds its own conference or bridge. Otherwise a whole
// room would hear the music on hold.
func (e *end) Ready() func() {
	if !e.chargedUntil.IsZero() { // a failover may have restored the other end only now
		e.tellOutage()
	}
	if held := e.held.Load(); held != e.call.Leg.OnHold() {
		return func() { e.call.Leg.SetHeld(held) }
	}
	m := member.Of(e.call)
	if e.leftBridge {
		e.leftBridge = false
		if m.Identity.Use() == roster.UseConfidential { // the PIN opens a mailbox for its caller alone
			return func() { e.call.Release(store.CauseLeft) }
		}
	}
	if use := e.declaredUse(); use != "" && use != m.Identity.Use() && e.call.Active() {
		return func() { m.Identity.SetUse(use) }
	}
	if holds := m.HasJoined() && (m.State().PeerHolds || m.Options.Held); holds != e.holdsOther {
		return func() { e.holdOther(holds) }
	}
	return nil
}

// declaredUse returns the use that the inbound call has declared, for the outbound one.
func (e *end) declaredUse() roster.Use {
	if other := e.other(); other != nil {
		if use := other.use.Load(); use != nil {
			return *use
		}
	}
	return ""
}

func (e *end) holdOther(on bool) {
	e.holdsOther = on
	if other := e.other(); other != nil {
		other.held.Store(on)
		other.call.Leg.Wake()
	}
}
