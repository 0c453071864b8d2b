package call

import (
	"cmp"
	"maps"
	"slices"
	"sync"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/store"
)

// Table lists the calls of a node. Any goroutine may use it.
type Table struct {
	tasks *Tasks
	limit int

	mu    sync.Mutex
	calls map[store.CallID]*Call
}

// Add lists a new call until it is closed. It returns false if the node is full or stops.
func (t *Table) Add(c *Call) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return (t.limit == 0 || len(t.calls) < t.limit) && t.insert(c)
}

// AddUrgent is Add for an emergency call, to which the limit does not apply.
func (t *Table) AddUrgent(c *Call) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.insert(c)
}

// adopt lists a call that fails over, regardless of the limit. If the call has just left this node, it waits until that copy is closed.
func (t *Table) adopt(c *Call) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if old := t.calls[c.Row.ID]; old != nil && old.Failover.Superseded.IsSet() {
		closed := t.closing(old)
		t.mu.Unlock()
		<-closed
		t.mu.Lock()
	}
	return t.calls[c.Row.ID] == nil && t.insert(c)
}

// closing returns a channel that is closed with a listed call. The lock is held.
func (t *Table) closing(c *Call) chan struct{} {
	if c.closed == nil {
		c.closed = make(chan struct{})
	}
	return c.closed
}

func (t *Table) insert(c *Call) bool {
	c.listed = t.tasks.TryAdd()
	if c.listed {
		t.calls[c.Row.ID] = c
	}
	return c.listed
}

func (t *Table) remove(c *Call) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if c.listed {
		delete(t.calls, c.Row.ID)
		t.tasks.Done()
	}
	if c.closed != nil {
		close(c.closed)
		c.closed = nil
	}
}

// hungUp returns a channel for each call whose endpoint has hung up. It is closed with the call.
func (t *Table) hungUp() (closed []chan struct{}) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, c := range t.calls {
		if c.Leg.HungUp() {
			closed = append(closed, t.closing(c))
		}
	}
	return closed
}

// Len returns the number of calls in any state.
func (t *Table) Len() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.calls)
}

// Get returns the call with an id, or nil.
func (t *Table) Get(id store.CallID) *Call {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.calls[id]
}

// Find returns a call that matches, or nil. match must not use the table.
func (t *Table) Find(match func(*Call) bool) *Call {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, c := range t.calls {
		if match(c) {
			return c
		}
	}
	return nil
}

func (t *Table) all() []*Call {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Collect(maps.Values(t.calls))
}

// Matching returns the published calls that pass a filter.
func (t *Table) Matching(f callinfo.Filter) (list []*Call) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if c := t.calls[f.Call]; c != nil && passes(f, c.Live()) && c.Live().Status == callinfo.Answered {
		return []*Call{c}
	}
	for _, c := range t.calls {
		if passes(f, c.Live()) {
			list = append(list, c)
		}
	}
	return list
}

// Live returns the views of the calls that pass a filter, ordered by id and at most callinfo.MaxListed.
func (t *Table) Live(f callinfo.Filter) (list []callinfo.Call) {
	var views []*callinfo.Call // a view is large, so only those that are returned are copied
	for _, c := range t.Matching(f) {
		views = append(views, c.Live())
	}
	slices.SortFunc(views, func(a, b *callinfo.Call) int { return cmp.Compare(a.ID, b.ID) })
	views = views[:min(len(views), callinfo.MaxListed)]
	list = slices.Grow(list, len(views))
	for _, v := range views {
		list = append(list, *v)
	}
	return list
}

func passes(f callinfo.Filter, c *callinfo.Call) bool {
	if c == nil || c.Status == callinfo.Ended || f.Call != "" && f.Call != c.ID && f.Call != c.Known {
		return false
	}
	about := About(c)
	return f.Covers(c) &&
		(f.User == "" || f.User == c.User) && (f.Bridges == nil || f.Bridges[callinfo.BridgeOf(*c)]) &&
		(f.Room == "" || f.Room == c.Room) && (f.Invited == "" || f.Invited == c.Invited || f.Invited == c.CalledBy) &&
		(len(f.Numbers) == 0 || slices.Contains(f.Numbers, about.From) || slices.Contains(f.Numbers, about.To)) &&
		c.ID > f.After
}
