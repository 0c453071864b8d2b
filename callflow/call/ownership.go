package call

import (
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Lost drops a call that another node has taken over. If that node has ended it, the endpoint may not know yet, and gets a BYE.
func (n *Node) Lost(id store.CallID, over bool) {
	c := n.Calls.Get(id)
	if c == nil {
		return
	}
	if c.Failover.reclaimable.Load() { // else it rings, or was only being taken over
		n.Outcomes.departed(false)
	}
	c.Failover.over.Store(over)
	c.Failover.Superseded.Set()
	c.Do(func() { c.Failover.Lose("another node has taken it over") })
}

// Keeps reports whether a call can go on here although another node tries to take it over. If that node has given up, the call
// goes on only if its endpoint still sends audio here.
func (n *Node) Keeps(id store.CallID, over bool) bool {
	c := n.Calls.Get(id)
	if c == nil || !c.Failover.reclaimable.Load() || c.Failover.Superseded.IsSet() || c.Failover.handover.newHolder() != "" {
		return false
	}
	quiet, _ := c.Leg.Quiet()
	return !over || quiet < freshTime
}

// Reclaimed tells such a call that it is this node's again.
func (n *Node) Reclaimed(id store.CallID) {
	c := n.Calls.Get(id)
	if c == nil {
		return
	}
	n.Tasks.Go("failover", func() { c.Do(c.Failover.reclaimed) }) // its turn may be busy for seconds
}

func (f *Failover) reclaimed() {
	c := f.call
	if !f.handover.counted {
		c.Node.Outcomes.count(c.Node.Place.Node, kept)
		c.Log().Info("call stays at this node: another node has not reached its endpoint")
		c.Step("take-over", "kept", "another node has not reached the caller")
	}
	f.handover.counted = c.Node.Handovers.mode() != staying
	if f.Recovery == nil {
		c.Leg.Takeover().Reassert()
	}
	f.Save()
}

// watchOwner is for a node that is cut off from its site. The other nodes take its calls over and cannot tell it, so an
// endpoint would get audio from two nodes. Only the endpoint knows.
func (f *Failover) watchOwner() {
	c := f.call
	if c.Answered() && c.Leg.HasStopped() && f.isCutOff() {
		c.Leg.IfTakenOver(func() {
			c.Node.Outcomes.departed(false)
			f.Lose("its endpoint talks to another node")
		})
	}
}

// isCutOff reports whether the node knows no leader of its site, whose other nodes may then take its calls over.
func (f *Failover) isCutOff() bool {
	leaderless := f.call.Node.Replication.Leaderless
	return leaderless != nil && leaderless()
}

// Lose drops a call that another node has taken over without this node's consent.
func (f *Failover) Lose(why string) {
	c := f.call
	for stay := range c.Charge.stays {
		stay.Disown()
	}
	if f.over.Load() && f.reclaimable.Load() || !c.Answered() && f.ringing.checkpoint.isOwn() {
		c.Leg.Disconnect(signaling.NodeLost)
	}
	f.vanish(why)
}

// vanish ends the call here without a BYE and without a settlement.
func (f *Failover) vanish(why string) {
	c := f.call
	c.Log().Info("call failed over to another node", "why", why)
	f.Superseded.Set()
	c.Emit(Vanishing{})
	f.Disown()
	c.state = ended
	if d := c.Leg.Dialog(); d != nil && d.Abandon() {
		c.Emit(Abandoned{})
	}
}
