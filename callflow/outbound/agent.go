package outbound

import (
	"slices"
	"sync"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/store"
)

// OfferTo makes a call to a queue ring some of its agents, for a caller who waits there already. It needs ClaimBy too.
func (in *Invitation) OfferTo(agents []store.SIPUser) {
	in.Delivery, in.Waiting.covered, in.forked.agents = DeliverToAgent, true, agents
}

// ringingAgents keeps an agent from being offered two calls at once. Two nodes may both see the agent idle, but each phone is rung by
// only one node, which decides.
type ringingAgents struct {
	mu     sync.Mutex
	offers map[activity.Party]agentOffer
}

type agentOffer struct {
	bridge store.RoomID
	phones int
}

// reserve admits a call to an agent's phone, unless the agent is in a call or rings for another bridge. Call release after the ringing.
func (r *ringingAgents) reserve(c *call.Call, bridge store.RoomID) (release func(), free bool) {
	agent := activity.Party{Customer: c.Party.Customer, Name: c.Party.User}
	r.mu.Lock()
	defer r.mu.Unlock()
	offer, rings := r.offers[agent]
	if rings && offer.bridge != bridge || slices.ContainsFunc(c.Node.Activity.Of(agent), func(d activity.Dialog) bool { return !d.Ringing() }) {
		return nil, false
	}
	r.offers[agent] = agentOffer{bridge, offer.phones + 1}
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.offers[agent] = (agentOffer{bridge, r.offers[agent].phones - 1})
		if r.offers[agent].phones == 0 {
			delete(r.offers, agent)
		}
	}, true
}
