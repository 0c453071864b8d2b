package custody

import (
	"context"
	"fmt"

	"github.com/conclave-voice/conclave/store"
)

// adoptedVersion is that of a call which has come from another site, until its takeover is confirmed.
const adoptedVersion = 1

// Adopt makes this node the tentative owner of another site's call. It fails if this site has the call already. Pass the state to
// Calls.TakeOver next, or release the call.
func (c *Custody) Adopt(ctx context.Context, call store.CallID, state []byte) error {
	if err := c.beginTaking(call); err != nil {
		return err
	}
	defer c.endTaking(call)
	ctx, cancel := context.WithTimeout(ctx, groupTime)
	defer cancel()
	err := c.config.Group.PutDialog(ctx, string(call), adoptedVersion, c.config.Sealer.Seal(string(call), state))
	e := &entry{version: adoptedVersion, taken: adoptedVersion, tentative: state, changed: make(chan struct{})}
	c.mu.Lock()
	defer c.mu.Unlock()
	if err != nil {
		c.losses[call] = loss{e, c.config.Clock.Now()} // the group may yet take it
		return fmt.Errorf("add call %s to this site: %w", call, err)
	}
	c.calls[call] = e
	return nil
}

// Adopted reports whether the site still has such a call, and whether its endpoint has accepted a node. The answer may be stale.
func (c *Custody) Adopted(call store.CallID) (exists, confirmed bool) {
	_, d := c.peek(call)
	return d.Version > 0, d.Version > adoptedVersion
}
