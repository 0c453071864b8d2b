package custody

import (
	"time"

	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/store"
)

// A node that thaws may put the state of a call that another node has taken over and ended, before it learns of that. The group
// cannot tell this from a new call, and would keep it until the node fails.

// revivalTime is how long after the loss of a call such a state may appear.
const revivalTime = time.Minute

// loss is a call that this node has given up.
type loss struct {
	*entry // whose worker may still put a state
	at     time.Time
}

// lose is remove for a call that another node has taken. The lock is held.
func (c *Custody) lose(call store.CallID) {
	if e := c.calls[call]; e != nil {
		c.losses[call] = loss{e, c.config.Clock.Now()}
	}
	c.remove(call)
}

// dropRevived releases the lost calls that the group takes for this node's. The lock is held.
func (c *Custody) dropRevived(s *registry.State) {
	for call, l := range c.losses {
		_, awaited := c.unanswered[call]
		switch d, exists := s.Dialog(string(call)); {
		case awaited || c.taking[call] || c.calls[call] != nil || c.config.Clock.Since(l.at) > revivalTime:
			delete(c.losses, call)
		case exists && d.Owner == c.config.Self && d.Version <= l.version:
			c.calls[call] = &entry{changed: make(chan struct{}), version: l.version, ended: true}
		}
	}
}
