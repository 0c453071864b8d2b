package custody

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/internal/rendezvous"
	"github.com/conclave-voice/conclave/store"
)

// turnTime is how long the node whose turn it is has to take a call, before the next one
// in the order tries.
const turnTime = 2 * time.Second

// addressTime is how long a call at a service address waits for a node to take that address over, before any node tries the call.
const addressTime = 8 * time.Second

// Placement says where a call should fail over to.
type Placement struct {
	// Affinity is the same for calls that should fail over to the same node. It may be empty.
	Affinity string
	// Address is the call's service address, or the zero value.
	Address netip.Addr
	// Pinned is set if another node can only end the call. So its node always takes it back, and the endpoint has noticed nothing.
	Pinned bool
}

// orphan is a call whose node is gone.
type orphan struct {
	Placement
	since time.Time
}

// dueOrphans returns the orphans that this node is to take now, and marks them as being taken. It decrypts new ones, so it runs
// outside the group's lock.
func (c *Custody) dueOrphans(all []registry.Dialog) (due []registry.Dialog) {
	takers, now := c.config.Takers(), c.config.Clock.Now()
	all = slices.DeleteFunc(all, func(d registry.Dialog) bool { return registry.IsLease(d.Call) })
	known := c.orphans
	c.orphans = make(map[string]orphan, len(all))
	for _, d := range all {
		o, ok := known[d.Call]
		if !ok {
			o = orphan{c.placementOf(d), now}
		}
		c.orphans[d.Call] = o
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, d := range all {
		if call := store.CallID(d.Call); c.calls[call] == nil && !c.taking[call] && c.isDue(c.orphans[d.Call], takers, now) {
			c.taking[call] = true
			due = append(due, d)
		}
	}
	return due
}

func (c *Custody) isDue(o orphan, takers []string, now time.Time) bool {
	without := now.Sub(o.since)
	if o.Address.IsValid() {
		if c.config.Serves(o.Address) {
			return true
		}
		without -= addressTime
	}
	return isDue(takers, c.config.Self.Node, o.Affinity, without)
}

// placementOf uses a call's id as its default affinity.
func (c *Custody) placementOf(d registry.Dialog) (p Placement) {
	if state, err := c.config.Sealer.Open(d.Call, d.State); err == nil {
		p = c.config.Placement(state)
	}
	p.Affinity = cmp.Or(p.Affinity, d.Call)
	return p
}

// Order is the order in which nodes are to take a call over: the same at every node, and
// another for each key (rendezvous hashing).
func Order(nodes []string, key string) []string {
	sorted := slices.Clone(nodes)
	slices.SortFunc(sorted, func(a, b string) int {
		return cmp.Or(cmp.Compare(rendezvous.Score(key, b), rendezvous.Score(key, a)), cmp.Compare(a, b))
	})
	return sorted
}

// isDue reports whether it is self's turn to take a call that has had no owner for the given time.
func isDue(nodes []string, self, key string, without time.Duration) bool {
	turn := slices.Index(Order(nodes, key), self)
	return turn >= 0 && without >= time.Duration(turn)*turnTime
}
