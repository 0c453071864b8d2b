package custody

import (
	"context"
	"net/netip"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/cluster/envelope"
	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/store"
)

// Group is the site's Raft group; a raftgroup.Group.
type Group interface {
	PutDialog(ctx context.Context, call string, version uint64, state []byte) error
	DropDialog(ctx context.Context, call string) error
	TakeDialog(ctx context.Context, call string, from registry.Instance) (registry.Dialog, error)
	Sync(ctx context.Context) error
	View(read func(*registry.State)) error
	Changed() <-chan struct{}
}

// Calls are the calls of this node; a callflow.Engine.
type Calls interface {
	// TakeOver continues a call that this node now owns, from its last checkpoint. It returns when the endpoint has answered, or will not.
	TakeOver(ctx context.Context, call store.CallID, state []byte)
	// Lost reports that another node has taken the call over. over is set if that node has also ended it.
	Lost(call store.CallID, over bool)
	// Keeps reports whether a call can continue here although another node tries to take it over or, if over is set, has given it up.
	Keeps(call store.CallID, over bool) bool
	// Reclaimed reports that such a call is this node's again.
	Reclaimed(call store.CallID)
}

// Config is what a Custody needs. All fields must be set.
type Config struct {
	Self  registry.Instance
	Group Group
	// Sealer encrypts the states, which the group writes to disk.
	Sealer *envelope.Sealer
	// Takers are the nodes of the site that can take calls over, this one among them if
	// it can.
	Takers func() []string
	// Placement reads from the state of a call where it should fail over to.
	Placement func(state []byte) Placement
	// Serves reports whether this node has a service address.
	Serves func(netip.Addr) bool
	// Gather is how long a checkpoint waits for a later one that replaces it, in real time; see DefaultGather.
	Gather time.Duration
	// Ask hands a call of this node over to another (Custody.Take), and returns when that node has it.
	Ask    func(ctx context.Context, node string, call store.CallID, from registry.Instance) error
	Clock  clockwork.Clock
	Logger hclog.Logger
}

// DefaultGather covers the checkpoints that one event causes: an answer, for example, and the join that follows it.
const DefaultGather = 5 * time.Millisecond

const (
	// groupTime bounds one request to the group.
	groupTime = 5 * time.Second
	// retryTime is the pause before a request to the group that failed is made again.
	retryTime = time.Second
	// scanInterval and scanPause are the longest and the shortest time between scans of the group's state.
	scanInterval = time.Second
	scanPause    = 50 * time.Millisecond
	// takeAtOnce limits concurrent takeovers.
	takeAtOnce = 16
	// paceTime is how long a takeover counts toward that limit, so that endpoints that do not answer delay no others.
	paceTime = 30 * time.Millisecond
	// confirmLeap is added to the version when a takeover is confirmed. The old owner's own versions never get that far.
	confirmLeap = 1 << 20
)

// Custody is a node's part in call-state replication. Create one with New, and call Run. Its methods are safe for concurrent use, and do
// not block unless documented.
type Custody struct {
	config  Config
	orphans map[string]orphan // by call; only Run uses them

	mu     sync.Mutex
	calls  map[store.CallID]*entry
	taking map[store.CallID]bool // takeovers in progress at this node
	// unanswered are the calls whose takeover requests got no response, with their owners. The group may still grant them.
	unanswered map[store.CallID]registry.Instance
	losses     map[store.CallID]loss
	stopped    bool
	workers    sync.WaitGroup
}

// entry is a call of this node. There is one worker for it at most.
type entry struct {
	version uint64 // the last one that was put, or tried
	state   []byte // pending checkpoint, or nil
	ended   bool   // to be dropped when nothing is left to be put
	working bool
	pause   time.Time         // no worker before
	from    registry.Instance // previous owner, until the local Raft state shows this node
	known   bool              // the local Raft state has shown this node as owner
	changed chan struct{}     // see notify

	taken     uint64    // the version that it was taken over with
	tentative []byte    // that state, until the takeover is confirmed
	refused   bool      // the last put has found another owner
	contested time.Time // since when the group's state shows another owner, or none
	busy      bool      // it is being offered or reclaimed
}

// New returns a Custody.
func New(c Config) *Custody {
	return &Custody{config: c, calls: map[store.CallID]*entry{}, taking: map[store.CallID]bool{},
		unanswered: map[store.CallID]registry.Instance{},
		losses:     map[store.CallID]loss{}}
}

// Keep replicates a call's checkpoint, replacing the previous one. If checkpoints come faster than the group commits them, the latest
// wins.
func (c *Custody) Keep(call store.CallID, state []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	e := c.calls[call]
	if e == nil {
		e = &entry{changed: make(chan struct{})}
		c.calls[call] = e
	}
	if e.tentative != nil {
		e.tentative, e.version = nil, e.version+confirmLeap
	}
	e.state = state
	c.work(call, e)
}

// Release forgets a call that has ended.
func (c *Custody) Release(call store.CallID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e := c.calls[call]; e != nil {
		e.state, e.ended = nil, true
		c.work(call, e)
	}
}

// forget drops a call that this node no longer owns.
func (c *Custody) forget(call store.CallID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.remove(call)
}

// remove needs the lock.
func (c *Custody) remove(call store.CallID) {
	if e := c.calls[call]; e != nil {
		delete(c.calls, call)
		e.notify()
	}
}

// notify wakes those who wait for the entry. The lock is held.
func (e *entry) notify() {
	close(e.changed)
	e.changed = make(chan struct{})
}

// Own returns the number of this node's replicated calls.
func (c *Custody) Own() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.calls)
}

// work starts a worker for a call, unless it has one. The lock is held.
func (c *Custody) work(call store.CallID, e *entry) {
	if e.working || c.stopped || !e.contested.IsZero() || e.state == nil && !e.ended || c.config.Clock.Now().Before(e.pause) {
		return
	}
	e.working = true
	c.workers.Go(func() { c.replicate(call, e) })
}

// replicate writes a call's changes to the Raft group until none is pending, or a write fails.
func (c *Custody) replicate(call store.CallID, e *entry) {
	for {
		c.gather(e)
		c.mu.Lock()
		state, ended := e.state, e.ended
		e.refused = false
		e.state = nil
		if state != nil {
			e.version++
		} else if !ended || e.version == 0 { // nothing to put, or nothing was
			c.rest(call, e, ended)
			c.mu.Unlock()
			return
		}
		version := e.version
		c.mu.Unlock()
		if err := c.once(call, version, state); err != nil {
			c.failed(call, e, state, err)
			return
		}
		if state == nil {
			c.mu.Lock()
			c.rest(call, e, true)
			c.mu.Unlock()
			return
		}
	}
}

// gather delays a pending checkpoint. The end of a call is not delayed by itself.
func (c *Custody) gather(e *entry) {
	c.mu.Lock()
	pending := e.state != nil
	c.mu.Unlock()
	if pending {
		time.Sleep(c.config.Gather)
	}
}

// once puts a state, or drops the call.
func (c *Custody) once(call store.CallID, version uint64, state []byte) error {
	ctx, cancel := context.WithTimeout(context.Background(), groupTime)
	defer cancel()
	return contain.Do("custody", c.config.Logger, func() error {
		if state == nil {
			return c.config.Group.DropDialog(ctx, string(call))
		}
		return c.config.Group.PutDialog(ctx, string(call), version, c.config.Sealer.Seal(string(call), state))
	})
}

// rest ends the worker. The lock is held.
func (c *Custody) rest(call store.CallID, e *entry, over bool) {
	e.working = false
	e.notify()
	if over && c.calls[call] == e {
		delete(c.calls, call)
	}
}
