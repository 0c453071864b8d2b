package custody

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/store"
)

// The errors of Offer.
var (
	ErrNotOffered = errors.New("no other node can take the call tentatively")
	ErrNotReached = errors.New("the other node has not reached the call's endpoint")
	// ErrTakenBack is an ErrNotReached. The other node may have confirmed its takeover a moment before, and loses the call all the same.
	ErrTakenBack = fmt.Errorf("the call has been taken back: %w", ErrNotReached)
)

// Give hands a call of this node to another one, whether or not that will reach its endpoint. It returns false if none takes the
// call. If nodes are named, it asks no others.
func (c *Custody) Give(ctx context.Context, call store.CallID, to ...string) bool {
	if !c.Replicated(ctx, call) {
		return false
	}
	c.update(call, func(e *entry) { e.busy = true })
	defer c.update(call, func(e *entry) { e.busy = false })
	if !c.ask(ctx, call, to) {
		return false
	}
	c.forget(call)
	return true
}

// Offer hands a call over only if the other node reaches its endpoint before ctx ends. After an error the call stays here.
func (c *Custody) Offer(ctx context.Context, call store.CallID) error {
	if !c.Replicated(ctx, call) {
		return ErrNotOffered
	}
	c.update(call, func(e *entry) { e.busy = true })
	defer c.update(call, func(e *entry) { e.busy = false })
	if !c.ask(ctx, call, nil) {
		return ErrNotOffered
	}
	switch o, d := c.awaitConfirmation(ctx, call); o {
	case Moved, Over:
		c.forget(call)
		return nil
	case Contested:
		c.update(call, func(e *entry) { e.contested = c.config.Clock.Now() })
		if c.reclaim(context.WithoutCancel(ctx), d) {
			return ErrTakenBack
		}
	}
	return ErrNotReached
}

// awaitConfirmation returns whose an offered call is, as soon as it is another node's for good, or else when ctx ends.
func (c *Custody) awaitConfirmation(ctx context.Context, call store.CallID) (Ownership, registry.Dialog) {
	for ctx.Err() == nil {
		changed := c.config.Group.Changed()
		if o, d := c.peek(call); o == Moved || o == Over {
			return o, d
		}
		c.pause(ctx, changed)
	}
	within, cancel := context.WithTimeout(context.WithoutCancel(ctx), confirmTime)
	defer cancel()
	return c.owner(within, call)
}

// ask reports whether one of the nodes has taken the call. nil means all takers.
func (c *Custody) ask(ctx context.Context, call store.CallID, nodes []string) bool {
	if nodes == nil {
		nodes = c.config.Takers()
	}
	others := slices.DeleteFunc(slices.Clone(nodes), func(n string) bool { return n == c.config.Self.Node })
	if len(others) == 0 {
		return false
	}
	_, d := c.peek(call)
	d.Call = string(call) // without the state, the call is placed by its id
	for _, node := range Order(others, c.placementOf(d).Affinity) {
		err := c.config.Ask(ctx, node, call, c.config.Self)
		if err == nil || c.isTaken(ctx, call) {
			return true
		}
		c.config.Logger.Warn("node refused to take over a call", "call", call, "node", node, "error", err)
	}
	return false
}

// isTaken finds out whether a request that has failed or timed out has had its effect.
func (c *Custody) isTaken(ctx context.Context, call store.CallID) bool {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
	defer cancel()
	o := c.Owner(ctx, call)
	return o != Mine && o != Unknown
}

// Replicated waits until the group has the latest state of a call, and any contest about it is over. It returns false if ctx ends first,
// or the call is not this node's.
func (c *Custody) Replicated(ctx context.Context, call store.CallID) bool {
	for {
		c.mu.Lock()
		e := c.calls[call]
		if e == nil || e.ended || !e.working && e.refused && e.contested.IsZero() {
			c.mu.Unlock()
			return false
		}
		done, changed := e.isReplicated(), e.changed
		c.mu.Unlock()
		if done {
			return true
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return false
		}
	}
}

// IsReplicated reports whether the site has the call's last checkpoint. It does not wait.
func (c *Custody) IsReplicated(call store.CallID) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	e := c.calls[call]
	return e != nil && !e.ended && !e.refused && e.isReplicated()
}

// isReplicated needs the lock.
func (e *entry) isReplicated() bool {
	return !e.working && e.state == nil && e.version > 0 && e.contested.IsZero()
}
