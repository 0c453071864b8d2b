package call

import (
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/call/ownership"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// claim is the call's ownership.Machine. Only the call's turn steps events that have effects. Other goroutines query it, so it has a
// lock, under which nothing else is called.
type claim struct {
	mu      sync.Mutex
	machine ownership.Machine
}

func (c *claim) step(facts ownership.Facts, e ownership.Event) []ownership.Effect {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.machine.Step(facts, e)
}

// view returns a copy for queries.
func (c *claim) view() ownership.Machine {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.machine
}

// owner returns the machine's current state. Any goroutine may call it.
func (f *Failover) owner() *ownership.Machine { return new(f.claim.view()) }

// step passes an event to the machine and carries out the effects. It returns when no effect holds the call any more.
func (f *Failover) step(e ownership.Event) {
	for e != nil && f.call.state != ended {
		effects := f.claim.step(f.facts(), e)
		e = nil
		for _, effect := range effects {
			e = f.perform(effect)
		}
	}
}

// note is step for an event without effects. Any goroutine may call it.
func (f *Failover) note(e ownership.Event) { f.claim.step(f.sharedFacts(), e) }

// sharedFacts returns the facts that any goroutine may read. They suffice for the machine's queries.
func (f *Failover) sharedFacts() ownership.Facts {
	c := f.call
	facts := ownership.Facts{Now: c.Now(), Superseded: f.Superseded.IsSet(), Address: f.address(), Standby: f.site.outcome()}
	facts.Endpoint.Quiet, facts.Endpoint.Excused = c.Leg.Quiet()
	return facts
}

// streamPackets are more than an endpoint sends only to open its NAT.
const streamPackets = 25

func (f *Failover) facts() ownership.Facts {
	c, facts := f.call, f.sharedFacts()
	facts.AnsweredAt, facts.Releasing, facts.Stopping = c.answeredAt, !c.Active(), c.Stopping.IsSet()
	facts.Movable, facts.Mode = f.custody() != nil && !f.forbidden.Load(), c.Node.Handovers.mode()
	facts.EndedElsewhere, facts.Leaderless, facts.Renews = f.EndedElsewhere(), f.isCutOff(), f.site.renews
	e, d := &facts.Endpoint, c.Leg.Dialog()
	e.Confirmed, e.HungUp, e.ChoosesNode = c.Answered() && d != nil && d.Confirmed(), c.Leg.HungUp(), f.Recovery != nil
	if media := c.Leg.Live(); e.Stopped() && media != nil {
		e.HasStreamed = media.Stats().Received >= streamPackets && !media.Agreed().Fax
	}
	if facts.Mode != ownership.Staying {
		facts.Exit = f.handover.exit()
	}
	if f.takeover != nil {
		facts.Predecessor = c.Node.Replication.predecessor(f.takeover.saved)
		if _, got := f.takeover.bye(); got { // a tentative dialog does not tell the leg
			e.HungUp = true
		}
	}
	return facts
}

// address describes the call's service address. Any goroutine may call it.
func (f *Failover) address() ownership.Address {
	n, address := f.call.Node, f.call.Leg.ServiceAddress()
	if !address.IsValid() {
		return ownership.Address{}
	}
	standby := f.site.standby()
	a := ownership.Address{Used: true, Missing: !n.Legs.Ports.Service.Has(address), Follows: standby != nil && standby.Follows()}
	if a.Missing {
		if holder := n.Replication.Holder(address); holder != n.Place.Node {
			a.Holder = holder
		}
	}
	return a
}

// isCutOff reports whether the node knows no leader of its site, whose other nodes may then take its calls over.
func (f *Failover) isCutOff() bool { return f.call.Node.Replication.IsLeaderless() }

// MayHaveMoved reports whether the RTP of an answered call has stopped at a node that is cut off from its site. The call's next tick
// probes the endpoint.
func (f *Failover) MayHaveMoved() bool {
	facts := f.facts()
	return facts.MayHaveMoved() && facts.Endpoint.Confirmed
}

// TakeoverWithin returns the time in which another node may resume the call from its last replicated checkpoint, or 0.
func (f *Failover) TakeoverWithin() time.Duration {
	c, within := f.call, f.call.Node.Replication.TakeoverWithin
	if within == nil || !c.Answered() || f.forbidden.Load() {
		return 0
	}
	return within(c.Now().Sub(c.answeredAt))
}

// perform carries out an effect. It returns the result of one that holds the call, and otherwise nil.
func (f *Failover) perform(effect ownership.Effect) ownership.Event {
	c := f.call
	switch e := effect.(type) {
	case ownership.Drop:
		f.drop(e)
	case ownership.Save:
		f.Save()
	case ownership.Discard:
		f.discard()
	case ownership.WithholdAudio:
		f.withholdAudio(c.Node.Legs.Media.Now() + drainTime)
	case ownership.ResumeAudio:
		f.withholdAudio(0)
	case ownership.AskOwner:
		if e.After > 0 && !c.Pause(e.After) {
			return ownership.OwnerKnown{}
		}
		return ownership.OwnerKnown{Owner: f.askOwner()}
	case ownership.Verify:
		c.Leg.Presence().Verify(f.isCutOff(), func(exists bool) { f.step(ownership.Verified{Verify: e, Exists: exists}) })
	case ownership.EndAsHungUp:
		f.endAsHungUp()
	case ownership.EndRinging:
		f.ringing.endWithoutAddress()
	case ownership.Probe:
		f.site.probe(e)
	case ownership.Fence:
		f.site.fence(e.Leap)
	case ownership.RaiseTerm:
		f.raiseTerm()
	case ownership.RecordTerm:
		f.claimStays()
	case ownership.Reassert:
		c.Leg.Takeover().SkipVersions()
		f.site.fence(e.Leap)
	case ownership.ReportKept:
		c.Node.Outcomes.count(c.Node.Place.Node, f.handover.unreached, kept)
		f.handover.unreached = ""
		c.Log().Info("call stays at this node: another node has not reached its endpoint")
		c.Step("take-over", "kept", "another node has not reached the caller")
	case ownership.Offer:
		return ownership.OfferEnded{Result: f.handover.offer(e)}
	case ownership.Give:
		return ownership.Given{Accepted: f.give(e.To)}
	case ownership.Disconnect:
		return ownership.Disconnected{HadConnection: f.Phone != nil && f.Phone.Disconnect()}
	case ownership.ReportStranded:
		c.Node.Handovers.ended.Add(1)
		c.Log().Warn("call ends with this node: no other node reaches its endpoint")
	default:
		return f.takeover.perform(effect)
	}
	return nil
}

// raiseTerm lets the call's stays outrank those of a node that has resumed them from the checkpoint.
func (f *Failover) raiseTerm() {
	f.handover.takenBack = false
	for stay := range f.call.Charge.stays {
		stay.Participant.IngressTerm += 2
	}
}

// drop ends the call here without a settlement.
func (f *Failover) drop(d ownership.Drop) {
	c := f.call
	if d.Kind == ownership.TakenAway {
		c.Charge.disown()
	}
	if d.Kind == ownership.HandedOver || d.Kind == ownership.TakenAway && c.Answered() && !c.Peer().Internal {
		c.Node.Outcomes.departed(d.Kind == ownership.HandedOver)
	}
	if d.Bye {
		c.Leg.Disconnect(signaling.NodeLost)
	}
	c.Log().Info("call failed over to another node", "why", d.Why)
	f.Superseded.Set()
	c.Emit(Vanishing{HandedOver: d.Kind == ownership.HandedOver})
	f.forgetStays()
	c.state = ended
	if d := c.Leg.Dialog(); d != nil && d.Abandon() {
		c.Emit(Abandoned{})
	}
}

// passOnBye is for a call that ends here. A node that has it too would continue it, or take its endpoint for one that has vanished.
func (f *Failover) passOnBye() {
	if d := f.call.Leg.Dialog(); d != nil && d.HasBye() && f.owner().MayHaveRival(f.sharedFacts()) {
		f.call.Node.Tasks.Notify(d.PassOnBye)
	}
}

// Lose drops a call that another node has taken over without this node's consent.
func (f *Failover) Lose(why string) { f.step(ownership.Lost{Why: why}) }

// Lost drops a call that another node has taken over. over is set if that node has also ended it.
func (n *Node) Lost(id store.CallID, over bool) {
	if c := n.Calls.Get(id); c != nil {
		c.Failover.over.Store(over)
		c.Failover.Superseded.Set()
		c.Do(func() { c.Failover.Lose("another node has taken it over") })
	}
}

// Keeps reports whether a call can go on here although another node tries to take it over or, with over, has given it up.
func (n *Node) Keeps(id store.CallID, over bool) bool {
	c := n.Calls.Get(id)
	if c == nil {
		return false
	}
	c.Failover.note(ownership.Challenged{})
	return c.Failover.owner().Keeps(c.Failover.sharedFacts(), over)
}

// Reclaimed tells such a call that it is this node's again.
func (n *Node) Reclaimed(id store.CallID) {
	if c := n.Calls.Get(id); c != nil { // its turn may be busy for seconds
		n.Tasks.Go("failover", func() { c.Do(func() { c.Failover.step(ownership.Reclaimed{}) }) })
	}
}
