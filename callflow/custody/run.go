package custody

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/contain"
	"github.com/conclave-voice/conclave/store"
)

// failed decides what becomes of a request that the group did not take. What it may take
// later is tried again by Run.
func (c *Custody) failed(call store.CallID, e *entry, state []byte, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case errors.Is(err, registry.NotOwner): // Run tells the call
		c.rest(call, e, e.ended)
		return
	case errors.Is(err, registry.Invalid) || errors.Is(err, contain.ErrPanic):
		c.config.Logger.Error("call state replication failed; this call cannot fail over", "call", call, "bytes", len(state), "error", err)
	default:
		c.config.Logger.Debug("call state replication failed; retrying", "call", call, "error", err)
		if e.state == nil && !e.ended {
			e.state = state
		}
		e.pause = c.config.Clock.Now().Add(retryTime)
	}
	c.rest(call, e, false)
}

// Run takes over the calls of nodes that are gone, tells calls that another node has taken
// them, and tries again what the group did not take, until ctx is done.
func (c *Custody) Run(ctx context.Context, calls Calls) error {
	var taking sync.WaitGroup
	slots := make(chan struct{}, takeAtOnce)
	for ctx.Err() == nil {
		changed := c.config.Group.Changed()
		for _, d := range c.look(calls) {
			select {
			case slots <- struct{}{}:
			case <-ctx.Done():
				c.took(store.CallID(d.Call))
				continue
			}
			taking.Go(func() {
				defer func() { <-slots }()
				c.takeOrphan(ctx, calls, d)
			})
		}
		c.pause(ctx, changed)
	}
	taking.Wait()
	c.mu.Lock()
	c.stopped = true
	c.mu.Unlock()
	c.workers.Wait()
	return nil
}

// pause waits until it is worth looking again.
func (c *Custody) pause(ctx context.Context, changed <-chan struct{}) {
	least, most := c.config.Clock.NewTimer(lookPause), c.config.Clock.NewTimer(lookEvery)
	defer least.Stop()
	defer most.Stop()
	select {
	case <-least.Chan():
	case <-ctx.Done():
		return
	}
	select {
	case <-changed:
	case <-most.Chan():
	case <-ctx.Done():
	}
}

// look looks at what the group knows. It returns the calls that are to be taken now.
func (c *Custody) look(calls Calls) []registry.Dialog {
	current := c.config.Sealer.Current()
	var orphans, due []registry.Dialog
	var lost []store.CallID
	err := c.config.Group.View(func(s *registry.State) {
		c.mu.Lock()
		defer c.mu.Unlock()
		orphans, due = s.OrphanDialogs(), c.grantedLate(s)
		for call, e := range c.calls {
			d, ok := s.Dialog(string(call))
			switch {
			case !ok && !e.takenAway(), ok && (e.version == 0 || d.Owner == e.from):
			case d.Owner == c.config.Self:
				e.from, e.known = registry.Instance{}, true
				if !current(d.State) {
					c.reseal(e, d)
				}
			default:
				lost = append(lost, call)
				delete(c.calls, call)
				continue
			}
			c.work(call, e)
		}
	})
	if err != nil {
		c.config.Logger.Debug("reading the site's replicated calls failed", "error", err)
		return nil
	}
	for _, call := range lost {
		c.config.Logger.Warn("call failed over to another node", "call", call)
		calls.Lost(call)
	}
	return append(due, c.dueOrphans(orphans)...)
}

// grantedLate returns the calls that the group has given to this node after it had stopped waiting, with their former
// owners. Those have let them go. The lock is held.
func (c *Custody) grantedLate(s *registry.State) (due []registry.Dialog) {
	for call, from := range c.unanswered {
		d, ok := s.Dialog(string(call))
		switch {
		case c.taking[call], ok && d.Owner == from:
			continue
		case ok && d.Owner == c.config.Self && c.calls[call] == nil:
			c.taking[call], d.Owner = true, from
			due = append(due, d)
		}
		delete(c.unanswered, call)
	}
	return due
}

// reseal queues the state of an idle call again: the key has been rotated, or encryption turned on or off. The lock is held.
func (c *Custody) reseal(e *entry, d registry.Dialog) {
	if !e.working && !e.ended && e.state == nil && d.Version == e.version {
		e.state, _ = c.config.Sealer.Open(d.Call, d.State) // if that fails, the call's next change replaces it
	}
}

// open decrypts the state of a call. It returns nil if that fails.
func (c *Custody) open(d registry.Dialog) []byte {
	state, err := c.config.Sealer.Open(d.Call, d.State)
	if err != nil {
		c.config.Logger.Error("cannot decrypt the replicated state of a call", "call", d.Call, "error", err)
	}
	return state
}

// takenAway says of a call that the group does not know whether another node has ended it: only
// its owner can have dropped it. The lock is held.
func (e *entry) takenAway() bool { return e.known && !e.ended }

// takeOrphan takes a call over whose node is gone, if no other node is faster.
func (c *Custody) takeOrphan(ctx context.Context, calls Calls, d registry.Dialog) {
	call := store.CallID(d.Call)
	defer c.took(call)
	err := contain.Do("custody", c.config.Logger, func() error { return c.take(ctx, calls, call, d.Owner) })
	if err != nil && !errors.Is(err, registry.NotOwner) {
		c.config.Logger.Warn("call failover failed", "call", call, "of", d.Owner.Node, "error", err)
	}
}

func (c *Custody) took(call store.CallID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.taking, call)
}

// Take takes a call over that a node gives away. It returns when the caller has answered,
// or will not; with an error the call is still the other node's.
func (c *Custody) Take(ctx context.Context, calls Calls, call store.CallID, from registry.Instance) error {
	c.mu.Lock()
	busy := c.stopped || c.taking[call] || c.calls[call] != nil
	if !busy {
		c.taking[call] = true
	}
	c.mu.Unlock()
	if busy {
		return fmt.Errorf("this node cannot take over call %s now: it is stopping, or has the call already", call)
	}
	defer c.took(call)
	return c.take(ctx, calls, call, from)
}

// Claim takes a call over whose caller has come to this node, if its state is rightful. It is false if the site has no such call. The
// node that had it finds out from the group.
func (c *Custody) Claim(ctx context.Context, calls Calls, call store.CallID, rightful func(state []byte) bool) (found bool, err error) {
	var d registry.Dialog
	if err = c.config.Group.Sync(ctx); err == nil {
		err = c.config.Group.View(func(s *registry.State) { d, found = s.Dialog(string(call)) })
	}
	if err != nil || !found || !rightful(c.open(d)) {
		return false, err
	}
	return true, c.Take(ctx, calls, call, d.Owner)
}

func (c *Custody) take(ctx context.Context, calls Calls, call store.CallID, from registry.Instance) error {
	within, cancel := context.WithTimeout(ctx, groupTime)
	defer cancel()
	d, err := c.config.Group.TakeDialog(within, string(call), from)
	if err != nil {
		// It may be ours all the same; if it is not, this finds out nothing.
		if d = c.owned(within, call); d.Call == "" {
			c.mu.Lock()
			c.unanswered[call] = from
			c.mu.Unlock()
			return fmt.Errorf("take over the call from node %s: %w", from.Node, err)
		}
	}
	c.mu.Lock()
	c.calls[call] = &entry{version: d.Version, from: from, changed: make(chan struct{})}
	c.mu.Unlock()
	calls.TakeOver(ctx, call, c.open(d))
	return nil
}

// owned is a dialog that the group says is this node's; without a call if it is not, or
// if the group cannot be asked.
func (c *Custody) owned(ctx context.Context, call store.CallID) (d registry.Dialog) {
	if c.config.Group.Sync(ctx) != nil {
		return d
	}
	_ = c.config.Group.View(func(s *registry.State) {
		if have, ok := s.Dialog(string(call)); ok && have.Owner == c.config.Self {
			d = have
		}
	})
	return d
}

// Mine says whether a call is still this node's, which has not looked for a while. It asks
// the group and waits for it; where that does not answer, the call is.
func (c *Custody) Mine(ctx context.Context, call store.CallID) bool {
	if c.config.Group.Sync(ctx) != nil {
		return true
	}
	mine := true
	_ = c.config.Group.View(func(s *registry.State) {
		c.mu.Lock()
		defer c.mu.Unlock()
		if d, ok := s.Dialog(string(call)); ok {
			mine = d.Owner == c.config.Self
		} else if e := c.calls[call]; e != nil {
			mine = !e.takenAway()
		}
	})
	return mine
}

// Give gives a call of this node to another one, which goes on with it: false if there is
// none, or none takes it. It waits for the last state to be kept, and for the other node
// to have the caller. If nodes are named, it asks no others.
func (c *Custody) Give(ctx context.Context, call store.CallID, to ...string) bool {
	if to == nil {
		to = c.config.Takers()
	}
	others := slices.DeleteFunc(slices.Clone(to), func(n string) bool { return n == c.config.Self.Node })
	if len(others) == 0 || !c.kept(ctx, call) {
		return false
	}
	d := registry.Dialog{Call: string(call)}
	_ = c.config.Group.View(func(s *registry.State) { // without the state, the call is placed by its id
		if kept, ok := s.Dialog(d.Call); ok {
			d = kept
		}
	})
	for _, node := range order(others, c.keyOf(d)) {
		err := c.config.Ask(ctx, node, call, c.config.Self)
		if err == nil || !c.Mine(ctx, call) {
			c.forget(call)
			return true
		}
		c.config.Logger.Warn("node refused to take over a call", "call", call, "node", node, "error", err)
	}
	return false
}

// kept waits until the group has the latest state of a call; false if ctx ends before.
func (c *Custody) kept(ctx context.Context, call store.CallID) bool {
	for {
		c.mu.Lock()
		e := c.calls[call]
		if e == nil || e.ended {
			c.mu.Unlock()
			return false
		}
		done, changed := !e.working && e.state == nil && e.version > 0, e.changed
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
