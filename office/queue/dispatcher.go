package queue

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/office/groups"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/store"
)

const (
	// dispatchInterval is how soon a change is noticed that the board does not report, such as a login or the end of a wrap-up time.
	dispatchInterval = 250 * time.Millisecond
	// settingsTime is how long a queue's settings and members are used before they are read again.
	settingsTime = 2 * time.Second
)

// dispatcher proposes idle agents to the waiting calls of its node.
type dispatcher struct {
	node      *call.Node
	directory directory.Directory
	groups    *groups.State
	agents    Agents
	started   time.Time
	wake      chan struct{}
	queues    map[store.GroupID]settings // only run uses it
	absences  absences                   // likewise

	mu      sync.Mutex
	waiting map[store.CustomerID]map[store.CallID]caller
	changed map[store.CustomerID]bool
}

// caller is a waiting call or a callback. propose must not block.
type caller interface{ propose(*proposal) }

// settings are those of a queue. A queue that has been removed, or is now a ring group, is closed.
type settings struct {
	queue   store.Group
	members []store.SIPUser
	closed  bool
	read    time.Time
}

// proposal is the agents that a caller may be offered to, in the order of the strategy.
type proposal struct {
	settings
	idle     []store.SIPUser
	deserted bool // no agent is there, and the caller is to leave
}

func newDispatcher(node *call.Node, names directory.Directory, state *groups.State, agents Agents) *dispatcher {
	d := &dispatcher{
		node: node, directory: names, groups: state, wake: make(chan struct{}, 1), queues: map[store.GroupID]settings{},
		waiting: map[store.CustomerID]map[store.CallID]caller{}, changed: map[store.CustomerID]bool{},
		agents: agents, started: node.Clock.Now(), absences: absences{},
	}
	node.Activity.Watch(func(p activity.Party) { d.notice(p.Customer) })
	return d
}

func (d *dispatcher) add(customer store.CustomerID, id store.CallID, w caller) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.waiting[customer] == nil {
		d.waiting[customer] = map[store.CallID]caller{}
	}
	d.waiting[customer][id] = w
}

func (d *dispatcher) remove(customer store.CustomerID, id store.CallID, w caller) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.waiting[customer][id] == w {
		delete(d.waiting[customer], id)
	}
	if len(d.waiting[customer]) == 0 {
		delete(d.waiting, customer)
	}
}

// find returns nil for the call of another node.
func (d *dispatcher) find(entry activity.Dialog) caller {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.waiting[entry.Customer][entry.Call]
}

// notice has a customer's queues served soon, if any of its callers waits at this node.
func (d *dispatcher) notice(customer store.CustomerID) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.waiting[customer] == nil {
		return
	}
	d.changed[customer] = true
	pacing.Wake(d.wake)
}

// due returns the customers with a change, or all with a waiting caller.
func (d *dispatcher) due(all bool) []store.CustomerID {
	d.mu.Lock()
	defer d.mu.Unlock()
	defer clear(d.changed)
	if all {
		return slices.Collect(maps.Keys(d.waiting))
	}
	return slices.Collect(maps.Keys(d.changed))
}

func (d *dispatcher) run(ctx context.Context) {
	ticker := pacing.Aligned(d.node.Clock).NewTicker(dispatchInterval)
	defer ticker.Stop()
	for {
		all := false
		select {
		case <-ctx.Done():
			return
		case <-d.wake:
		case <-ticker.Chan():
			all = true
			d.absences.prune(d.node.Clock.Now())
			maps.DeleteFunc(d.queues, func(_ store.GroupID, s settings) bool { return d.node.Clock.Since(s.read) > settingsTime })
		}
		for _, customer := range d.due(all) {
			d.serve(ctx, customer)
		}
	}
}

// serve gives each idle agent to the oldest caller who is first in line in one of the agent's queues, at whatever node.
func (d *dispatcher) serve(ctx context.Context, customer store.CustomerID) {
	served, taken := map[store.GroupID]bool{}, map[string]bool{}
	for _, entry := range d.node.Activity.OfCustomer(customer) {
		id, waits := entry.Queue()
		if !waits || entry.Offered || served[id] {
			continue
		}
		served[id] = true
		p := proposal{settings: d.settingsOf(ctx, customer, id)}
		if d.absences.observe(id, d.staffingOf(p.queue, p.members), d.node.Clock.Now()) {
			d.dismiss(p.settings)
			continue
		}
		for _, agent := range p.members {
			if !taken[agent.Username] && d.groups.Status(p.queue, agent) == groups.Idle {
				taken[agent.Username], p.idle = true, append(p.idle, agent)
			}
		}
		if w := d.find(entry); w != nil && (p.closed || len(p.idle) > 0) {
			d.groups.Sort(p.queue, p.idle)
			w.propose(&p)
		}
	}
}

// dismiss sends this node's callers of a queue to its fallback. Those who are to be called back keep their places.
func (d *dispatcher) dismiss(s settings) {
	for _, entry := range d.groups.Waiting(s.queue) {
		if w, waits := d.find(entry).(*waiting); waits {
			w.propose(&proposal{settings: s, deserted: true})
		}
	}
}

// settingsOf returns a queue without members if it cannot be read.
func (d *dispatcher) settingsOf(ctx context.Context, customer store.CustomerID, id store.GroupID) settings {
	s, known := d.queues[id]
	if known {
		return s
	}
	ctx, cancel := d.node.StoreContext(ctx)
	defer cancel()
	var queue store.Group
	var err error
	store.Confirm(ctx, func(ctx context.Context) bool {
		queue, err = d.directory.Group(ctx, customer, string(id))
		s.closed = errors.Is(err, store.ErrNotFound) || err == nil && queue.Kind != store.GroupQueue
		return s.closed
	})
	switch {
	case s.closed:
	case err != nil:
		d.node.Logger.Warn("reading a queue failed", "queue", id, "error", err)
	default:
		s.queue, s.members = queue, d.directory.Members(ctx, queue)
	}
	s.read = d.node.Clock.Now()
	d.queues[id] = s
	return s
}
