package concurrency

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// queryTimeout is how long a caller waits for the other nodes' counts.
const queryTimeout = 500 * time.Millisecond

// Limit allows so many calls with the same key. Name is for the trace.
type Limit struct {
	Key, Name string
	Most      int // 0 is no limit
}

// Query asks how many calls precede one that has arrived. Its JSON is the format between nodes.
type Query struct {
	Keys    []string     `json:"Keys"`
	Call    store.CallID `json:"Call"`
	Arrived time.Time    `json:"Arrived"`
}

// Peers makes the RPC that Counter.Count serves.
type Peers interface {
	// Others returns all other live nodes.
	Others() []store.Place
	Count(ctx context.Context, node store.Place, q Query) ([]int, error)
}

// Counter has the limited calls of a node. Any goroutine may use it.
type Counter struct {
	peers Peers

	mu sync.Mutex
	// calls has the time of arrival of each call, by key. It is the zero time once the call is admitted.
	calls map[string]map[store.CallID]time.Time
}

// New returns the counter of a node. peers is nil outside a cluster.
func New(peers Peers) *Counter {
	return &Counter{peers: peers, calls: map[string]map[store.CallID]time.Time{}}
}

// Admit counts a call until it is closed, or returns store.ErrAccountFull. A call is listed before the others are counted, so of two
// that arrive together at least one sees the other, and the earlier one wins.
func (n *Counter) Admit(ctx context.Context, c *call.Call, limits ...Limit) error {
	q, applied := Query{Call: c.Row.ID}, []Limit(nil)
	for _, l := range limits {
		if l.Most > 0 && !fault.Planted(fault.InboundUnlimited) {
			q.Keys, applied = append(q.Keys, l.Key), append(applied, l)
		}
	}
	if len(applied) == 0 {
		return nil
	}
	q.Arrived = n.list(c.Row.ID, q.Keys, c.Now)
	for i, before := range n.countAll(ctx, q) {
		if l := applied[i]; before >= l.Most {
			n.remove(c.Row.ID, q.Keys)
			return fmt.Errorf("%w: %s is %d", store.ErrAccountFull, l.Name, l.Most)
		}
	}
	n.keep(c, q.Keys)
	return nil
}

// Count returns the number of this node's calls that precede the one in question, for each key.
func (n *Counter) Count(q Query) []int {
	n.mu.Lock()
	defer n.mu.Unlock()
	counts := make([]int, len(q.Keys))
	for i, key := range q.Keys {
		for id, arrived := range n.calls[key] {
			if id != q.Call && (arrived.Before(q.Arrived) || arrived.Equal(q.Arrived) && id < q.Call) {
				counts[i]++
			}
		}
	}
	return counts
}

func (n *Counter) countAll(ctx context.Context, q Query) []int {
	sums := n.Count(q)
	if n.peers == nil {
		return sums
	}
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	answers := fanout.All(n.peers.Others(), func(node store.Place) []int {
		counts, _ := n.peers.Count(ctx, node, q) // a node without an answer counts nothing
		return counts
	})
	for _, counts := range answers {
		for i := range min(len(sums), len(counts)) {
			sums[i] += counts[i]
		}
	}
	return sums
}

// list reads the time under the lock, so that a call that is listed later has a later one.
func (n *Counter) list(id store.CallID, keys []string, now func() time.Time) time.Time {
	n.mu.Lock()
	defer n.mu.Unlock()
	arrived := now().Round(0)
	for _, key := range keys {
		if n.calls[key] == nil {
			n.calls[key] = map[store.CallID]time.Time{}
		}
		n.calls[key][id] = arrived
	}
	return arrived
}

func (n *Counter) remove(id store.CallID, keys []string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, key := range keys {
		delete(n.calls[key], id)
		if len(n.calls[key]) == 0 {
			delete(n.calls, key)
		}
	}
}
