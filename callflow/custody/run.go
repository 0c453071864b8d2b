package custody

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/store"
)

// failed handles a request that the group did not accept. Run retries temporary failures.
func (c *Custody) failed(call store.CallID, e *entry, state []byte, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if errors.Is(err, registry.Invalid) || errors.Is(err, contain.ErrPanic) {
		c.config.Logger.Error("call state replication failed; this call cannot fail over", "call", call, "bytes", len(state), "error", err)
		c.rest(call, e, false)
		return
	}
	e.refused = errors.Is(err, registry.NotOwner)
	if !e.refused { // otherwise Run notifies or reclaims the call
		c.config.Logger.Debug("call state replication failed; retrying", "call", call, "error", err)
	}
	if e.state == nil && !e.ended {
		e.state = state
	}
	e.pause = c.config.Clock.Now().Add(retryTime)
	c.rest(call, e, false)
}

// Run takes over the calls of failed nodes, notifies calls that another node has taken, and retries failed writes, until ctx is done.
func (c *Custody) Run(ctx context.Context, calls Calls) error {
	var taking sync.WaitGroup
	slots := make(chan struct{}, takeAtOnce)
	for ctx.Err() == nil {
		changed := c.config.Group.Changed()
		due, reclaim := c.scan(ctx, calls, false)
		for _, d := range reclaim {
			taking.Go(func() { c.reclaim(ctx, d) })
		}
		for _, d := range due {
			select {
			case slots <- struct{}{}:
			case <-ctx.Done():
				c.endTaking(store.CallID(d.Call))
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

// pause waits until the next scan is due.
func (c *Custody) pause(ctx context.Context, changed <-chan struct{}) {
	least, most := c.config.Clock.NewTimer(scanPause), c.config.Clock.NewTimer(scanInterval)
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

// scan reads the group's state, and returns the calls to take over now and those to reclaim. caughtUp is as in findings.
func (c *Custody) scan(ctx context.Context, calls Calls, caughtUp bool) (due, reclaim []registry.Dialog) {
	current := c.config.Sealer.Current()
	var orphans []registry.Dialog
	found := findings{caughtUp: caughtUp}
	err := c.config.Group.View(func(s *registry.State) {
		c.mu.Lock()
		defer c.mu.Unlock()
		orphans, due = s.OrphanDialogs(), c.grantedLate(s)
		c.dropRevived(s)
		self, _ := s.Node(c.config.Self.Node)
		found.gone = self.Gone
		for call, e := range c.calls {
			if d, ok := s.Dialog(string(call)); c.review(call, e, d, ok, &found) {
				if ok && d.Owner == c.config.Self && !current(d.State) {
					c.reseal(e, d)
				}
				c.work(call, e)
			}
		}
	})
	if err != nil {
		c.config.Logger.Debug("reading the site's replicated calls failed", "error", err)
		return nil, nil
	}
	if found.doubtful {
		found.contested = nil // the next scan decides them, together with the calls that they depend on
		c.settle(found, calls)
		c.catchUp(ctx)
		more, reclaim := c.scan(ctx, calls, true)
		return append(due, more...), reclaim
	}
	reclaim = c.settle(found, calls)
	return append(due, c.dueOrphans(orphans)...), reclaim
}

// catchUp waits for the group's current state. If that fails, the stale one has to do.
func (c *Custody) catchUp(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, catchUpTime)
	defer cancel()
	_ = c.config.Group.Sync(ctx)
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
	if !e.working && !e.ended && e.state == nil && e.tentative == nil && d.Version == e.version {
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

// endedElsewhere reports whether another node has ended a call that the group lacks: only its owner can have deleted it. The lock is held.
func (e *entry) endedElsewhere() bool { return e.known && !e.ended }

// takeOrphan takes over a failed node's call, unless another node is faster.
func (c *Custody) takeOrphan(ctx context.Context, calls Calls, d registry.Dialog) {
	call := store.CallID(d.Call)
	defer c.endTaking(call)
	err := contain.Do("custody", c.config.Logger, func() error {
		state, err := c.acquire(ctx, call, d.Owner)
		if err == nil {
			pace, cancel := context.WithTimeout(ctx, paceTime)
			defer cancel()
			calls.TakeOver(pace, call, state)
		}
		return err
	})
	if err != nil && !errors.Is(err, registry.NotOwner) {
		c.config.Logger.Warn("call failover failed", "call", call, "of", d.Owner.Node, "error", err)
	}
}

// beginTaking marks a call until endTaking.
func (c *Custody) beginTaking(call store.CallID) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.stopped || c.taking[call] || c.calls[call] != nil {
		return fmt.Errorf("this node cannot take over call %s now: it is stopping, or has the call already", call)
	}
	c.taking[call] = true
	return nil
}

func (c *Custody) endTaking(call store.CallID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.taking, call)
}

// Take accepts a call that another node hands over. It returns when the endpoint has answered, or will not. After an error the other node
// still owns the call.
func (c *Custody) Take(ctx context.Context, calls Calls, call store.CallID, from registry.Instance) error {
	return c.take(ctx, call, from, func(state []byte) { calls.TakeOver(ctx, call, state) })
}

func (c *Custody) take(ctx context.Context, call store.CallID, from registry.Instance, resume func(state []byte)) error {
	if err := c.beginTaking(call); err != nil {
		return err
	}
	defer c.endTaking(call)
	state, err := c.acquire(ctx, call, from)
	if err == nil {
		resume(state)
	}
	return err
}

// Claim takes over a call whose caller has come to this node, if rightful accepts its state. It returns false if the site has no such
// call. The previous owner learns of it from the group.
func (c *Custody) Claim(ctx context.Context, calls Calls, call store.CallID, rightful func(state []byte) bool) (found bool, err error) {
	var d registry.Dialog
	if err = c.config.Group.Sync(ctx); err == nil {
		err = c.config.Group.View(func(s *registry.State) { d, found = s.Dialog(string(call)) })
	}
	if err != nil || !found || !rightful(c.open(d)) {
		return false, err
	}
	return true, c.take(ctx, call, d.Owner, func(state []byte) {
		c.Keep(call, state) // the caller's own choice needs no confirmation
		calls.TakeOver(ctx, call, state)
	})
}

// acquire makes this node the tentative owner of a call, and returns its state.
func (c *Custody) acquire(ctx context.Context, call store.CallID, from registry.Instance) ([]byte, error) {
	within, cancel := context.WithTimeout(ctx, groupTime)
	defer cancel()
	d, err := c.config.Group.TakeDialog(within, string(call), from)
	if err != nil {
		// The request may have been committed despite the error.
		if d = c.owned(within, call); d.Call == "" {
			c.mu.Lock()
			c.unanswered[call] = from
			c.mu.Unlock()
			return nil, fmt.Errorf("take over the call from node %s: %w", from.Node, err)
		}
	}
	state := c.open(d)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.calls[call] = &entry{version: d.Version, taken: d.Version, tentative: state, from: from, changed: make(chan struct{})}
	return state, nil
}

// owned returns a dialog if the group lists this node as its owner. Otherwise, or if the group is unreachable, its Call is empty.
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
