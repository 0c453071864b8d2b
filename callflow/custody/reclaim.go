package custody

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/store"
)

const (
	// reclaimDelay lets a re-INVITE that is under way finish, and the RTP that waited during a stall be read, before a call is taken back.
	reclaimDelay = time.Second
	// confirmTime bounds the wait for a confirmation. Without a quorum, the old owner cannot take the call back either.
	confirmTime = 2 * time.Second
	// catchUpTime bounds the wait for the group's current state, before a call counts as lost.
	catchUpTime = time.Second
)

// Ownership is the group's view of who owns one of this node's calls.
type Ownership uint8

const (
	Unknown   Ownership = iota // the group does not answer
	Mine                       // it is this node's
	Contested                  // another node is trying to reach its endpoint
	Moved                      // it continues at another node
	Over                       // another node has ended it
)

// ownership needs the lock. e may be nil.
func (c *Custody) ownership(e *entry, d registry.Dialog, exists bool) Ownership {
	switch {
	case exists && d.Owner == c.config.Self, !exists && (e == nil || !e.endedElsewhere()):
		return Mine
	case !exists:
		return Over
	case e != nil && e.tentative == nil && d.Version <= e.version:
		return Contested
	}
	return Moved
}

// Owner queries the group for a call's ownership, and waits for the result.
func (c *Custody) Owner(ctx context.Context, call store.CallID) Ownership {
	o, _ := c.owner(ctx, call)
	return o
}

// Exists queries the group whether it has a checkpoint of a call. Without one, no node continues the call.
func (c *Custody) Exists(ctx context.Context, call store.CallID) (exists bool, err error) {
	if err := c.config.Group.Sync(ctx); err != nil {
		return false, err
	}
	err = c.config.Group.View(func(s *registry.State) { _, exists = s.Dialog(string(call)) })
	return exists, err
}

// State returns the checkpoint of any node's call, or nil. It may be stale.
func (c *Custody) State(call store.CallID) []byte {
	if _, d := c.peek(call); d.Version > 0 {
		return c.open(d)
	}
	return nil
}

func (c *Custody) owner(ctx context.Context, call store.CallID) (Ownership, registry.Dialog) {
	if c.config.Group.Sync(ctx) != nil {
		return Unknown, registry.Dialog{}
	}
	return c.peek(call)
}

// peek is owner by this node's copy of the group's state, which may be stale.
func (c *Custody) peek(call store.CallID) (o Ownership, d registry.Dialog) {
	_ = c.config.Group.View(func(s *registry.State) { // after an error it is unknown
		c.mu.Lock()
		defer c.mu.Unlock()
		var exists bool
		d, exists = s.Dialog(string(call))
		o = c.ownership(c.calls[call], d, exists)
	})
	return o, d
}

// Confirm makes the takeover of a call final, so that its old owner drops it. It returns false if that one has taken it back.
func (c *Custody) Confirm(call store.CallID) bool {
	c.mu.Lock()
	e := c.calls[call]
	var state []byte
	if e != nil {
		state = e.tentative
	}
	c.mu.Unlock()
	if state == nil {
		return e != nil
	}
	c.Keep(call, state)
	ctx, cancel := context.WithTimeout(context.Background(), confirmTime)
	defer cancel()
	if c.Replicated(ctx, call) || ctx.Err() != nil {
		return true
	}
	c.forget(call)
	return false
}

// findings is the result of checking this node's calls against the group's state.
type findings struct {
	gone      bool // the site still counts this node as failed, and gives it no calls
	caughtUp  bool // the node has just caught up with the group, or tried to
	doubtful  bool // a call seems to have moved, but the state is not current
	lost      []registry.Dialog
	reclaimed []registry.Dialog
	contested []contest
}

// contest is a call that another node has taken tentatively, or has ended.
type contest struct {
	dialog      registry.Dialog
	over, ended bool // there; here
	since       time.Time
}

// review compares a call with the group's state, and reports whether it is this node's. The lock is held.
func (c *Custody) review(call store.CallID, e *entry, d registry.Dialog, exists bool, found *findings) bool {
	// The state here may be behind the takeover, and after a restart behind several.
	unseen := e.from != registry.Instance{} && d.Owner != c.config.Self && d.Version <= e.taken
	if exists && (e.version == 0 || unseen) {
		return true
	}
	if e.busy {
		return false
	}
	switch o := c.ownership(e, d, exists); {
	case o == Mine && exists && !e.contested.IsZero() && d.Version > e.version:
		// The other node had confirmed a moment before it was taken back. Unless that one takes it back in turn, it is taken
		// over anew, from that node's state.
		c.unanswered[call] = registry.Instance{}
	case o == Mine:
		if exists {
			e.from, e.known = registry.Instance{}, true
		}
		if !e.contested.IsZero() {
			d.Call = string(call)
			e.contested, e.pause, e.refused, found.reclaimed = time.Time{}, time.Time{}, false, append(found.reclaimed, d)
			e.notify()
		}
		return true
	case o == Contested || o == Over && e.tentative == nil:
		d.Call = string(call)
		if e.contested.IsZero() {
			e.contested = c.config.Clock.Now()
		}
		found.contested = append(found.contested, contest{dialog: d, over: o == Over, ended: e.ended, since: e.contested})
		return false
	case !found.caughtUp: // a node of 0.2.0 also confirms a failover before it gives the call up, and that may follow in the log
		found.doubtful = true
		return false
	}
	c.lose(call)
	d.Call = string(call)
	found.lost = append(found.lost, d)
	return false
}

// settle notifies the calls of the findings, and returns those to reclaim now.
func (c *Custody) settle(found findings, calls Calls) (reclaim []registry.Dialog) {
	for _, d := range found.lost {
		c.config.Logger.Warn("call failed over to another node", "call", d.Call)
		calls.Lost(store.CallID(d.Call), c.placementOf(d).Pinned)
	}
	for _, d := range found.reclaimed {
		if !c.placementOf(d).Pinned {
			calls.Reclaimed(store.CallID(d.Call))
		}
	}
	for _, k := range found.contested {
		call, due := store.CallID(k.dialog.Call), c.config.Clock.Since(k.since) >= reclaimDelay
		switch {
		case !k.ended && !calls.Keeps(call, k.over && due) && !c.placementOf(k.dialog).Pinned:
			c.update(call, func(*entry) { c.lose(call) })
			c.config.Logger.Warn("call failed over to another node", "call", call)
			calls.Lost(call, k.over)
		case !due || found.gone:
		case k.over:
			c.update(call, func(e *entry) { e.known = false }) // so it is put anew
		default:
			c.update(call, func(e *entry) { e.busy = true })
			reclaim = append(reclaim, k.dialog)
		}
	}
	return reclaim
}

// reclaim takes a call back from its tentative owner, and reports whether the group has granted that. The next scan tells the call.
func (c *Custody) reclaim(ctx context.Context, d registry.Dialog) (granted bool) {
	call := store.CallID(d.Call)
	defer c.update(call, func(e *entry) { e.busy = false })
	ctx, cancel := context.WithTimeout(ctx, groupTime)
	defer cancel()
	_, err := c.config.Group.TakeDialog(ctx, d.Call, d.Owner)
	if err != nil {
		c.config.Logger.Debug("taking a call back failed", "call", call, "from", d.Owner.Node, "error", err)
	}
	return err == nil
}

// update changes the entry of a call, if there still is one.
func (c *Custody) update(call store.CallID, change func(*entry)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e := c.calls[call]; e != nil {
		change(e)
	}
}
