package custody

import (
	"cmp"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
)

// turnTime is how long the node whose turn it is has to take a call, before the next one
// in the order tries.
const turnTime = 2 * time.Second

// orphan is a call whose node is gone.
type orphan struct {
	since time.Time
	key   string
}

// dueOrphans returns the orphans that this node is to take now, and marks them as being taken. It decrypts new ones, so it runs
// outside the group's lock.
func (c *Custody) dueOrphans(all []registry.Dialog) (due []registry.Dialog) {
	takers, now := c.config.Takers(), c.config.Clock.Now()
	known := c.orphans
	c.orphans = make(map[string]orphan, len(all))
	for _, d := range all {
		o, ok := known[d.Call]
		if !ok {
			o = orphan{since: now, key: c.keyOf(d)}
		}
		c.orphans[d.Call] = o
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, d := range all {
		call, o := store.CallID(d.Call), c.orphans[d.Call]
		if c.calls[call] == nil && !c.taking[call] && isDue(takers, c.config.Self.Node, o.key, now.Sub(o.since)) {
			c.taking[call] = true
			due = append(due, d)
		}
	}
	return due
}

// keyOf returns what a call is hashed by: its affinity, or else its id.
func (c *Custody) keyOf(d registry.Dialog) string {
	state, err := c.config.Sealer.Open(d.Call, d.State)
	if err != nil {
		return d.Call
	}
	return cmp.Or(c.config.Affinity(state), d.Call)
}

// order is the order in which nodes are to take a call over: the same at every node, and
// another for each key (rendezvous hashing).
func order(nodes []string, key string) []string {
	sorted := slices.Clone(nodes)
	slices.SortFunc(sorted, func(a, b string) int {
		return cmp.Or(cmp.Compare(sites.Rendezvous(key, b), sites.Rendezvous(key, a)), cmp.Compare(a, b))
	})
	return sorted
}

// isDue says whether a call that has been without a node for so long is self's to take.
func isDue(nodes []string, self, key string, without time.Duration) bool {
	turn := slices.Index(order(nodes, key), self)
	return turn >= 0 && without >= time.Duration(turn)*turnTime
}
