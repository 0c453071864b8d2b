package callflow

import (
	"sync/atomic"

	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
)

// How a caller's audio gets into its conference.
//
// This node mixes its own callers, also if the conference is at another one: that decides, and the callers of both hear
// one another by links between the nodes (conference.Branch). The caller's RTP is relayed to the conference's node only if
// that is of the release before, or if this node is an edge.

// passage is what a call has of it.
type passage struct {
	// mixed is the caller in the conference that it hears, or in the last one, until the next has it. nil: it hears what this
	// node says to it alone, or is relayed.
	mixed *conference.Caller
	// lost is the leg to that last one, which is left when the next has the caller. Its node may not have answered all that the
	// caller wanted.
	lost     *focusLeg
	homeward bool                     // it goes from a local conference into the main one of its room
	stranger bool                     // it has been in local conferences alone
	parting  *parting                 // nil: the caller is in one conference
	relay    *session.Relay           // to the node of the conference; nil: the caller is mixed here
	relayed  atomic.Pointer[focusLeg] // whose focus is to know what the caller's telephone agrees on; nil: none
	far      *Quality                 // what other nodes have told of the relayed stay; nil: it was not relayed
	linked   *Direction               // and of its voice on the links to them; nil: nothing

	lostBefore uint64 // packets, until the caller was first relayed
}

// Agreed has the focus told what concerns it.
func (p *passage) Agreed() {
	if leg := p.relayed.Load(); leg != nil {
		leg.follow()
	}
}

// comeHome has the caller hear what this node says to it, and nobody else.
func (c *call) comeHome() {
	c.rise()
	c.leg.Attach()
}

// rise takes the caller's audio out of the conference that it hears here.
func (c *call) rise() {
	if c.mixed != nil {
		c.has = c.latest()
		c.mixed.Rise()
		c.mixed = nil
		if c.driver != nil { // the conference has stopped its sounds
			c.driver.hush()
		}
	}
	c.leaveLost()
}

// latest is what the caller has in its conference. The branch knows of a mute before the call is told.
func (c *call) latest() roster.Standing {
	if c.mixed == nil {
		return c.has
	}
	st := c.mixed.Latest(c.has)
	st.Connected = c.has.Connected // the call acts when it is told of this
	return st
}

// leaveLost leaves the conference that was lost.
func (c *call) leaveLost() {
	if c.lost != nil {
		c.hangUpAt(c.lost, store.CauseMoved)
		c.collect(c.lost)
		c.lost.close()
		c.lost = nil
	}
}

// hears: the caller hears the conference by this membership from now on. One that it comes from has not been heard to end.
func (c *call) hears(in *conference.Caller) {
	before := c.mixed
	if c.mixed = in; before != nil && before != in {
		before.Rise()
	}
	c.carryCommands(in)
	c.leaveLost()
}

// pass has the caller hear a conference at another node.
func (c *call) pass(leg *focusLeg, where sites.Assignment, step string, conf store.ConferenceID) {
	if leg.caller != nil {
		leg.caller.Sit(c.leg.Port(), c.name)
		c.hears(leg.caller)
		leg.caller.PressUnheard()
	} else {
		c.rise()
		c.leg.Detach()
		if c.far == nil {
			c.lostBefore = c.leg.Media().Stats().Playout.Lost
		}
		c.relay = session.NewRelay(c.leg.Media(), leg.media, &c.engine.relayed)
		c.engine.config.Media.Add(c.relay)
		c.relayed.Store(leg)
		leg.follow()
	}
	leg.entered = c.now()
	c.enter(leg, where, step, conf)
}

// stopRelay has RTP passed on no more.
func (c *call) stopRelay() {
	c.relayed.Store(nil)
	if c.relay != nil {
		c.engine.config.Media.Remove(c.relay)
		c.relay = nil
	}
}
