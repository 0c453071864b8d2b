package trend

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/trunk/answerratio"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

const (
	shareInterval = 10 * time.Second
	// maxShared limits a node's attempts in one interval. Of more, a random sample is judged, which has the same ratio.
	maxShared = 500
	// maxPending limits those of all nodes. Further ones are left out.
	maxPending = 100 * maxShared
)

// Monitor watches the answer ratios of the cluster. It is safe for concurrent use.
type Monitor struct {
	clock clockwork.Clock
	share func(context.Context, []attempt) // nil outside a cluster

	mu      sync.Mutex
	own     []attempt // of this interval
	seen    int       // how many own stands for
	pending []attempt // of the last interval, from all nodes
	watches map[store.CarrierID]*answerratio.Watch
}

type attempt struct {
	Carrier store.CarrierID `json:"carrier"`
	answerratio.Attempt
}

// NewMonitor returns a Monitor. Call its Run.
func NewMonitor(clock clockwork.Clock) *Monitor {
	return &Monitor{clock: clock, watches: map[store.CarrierID]*answerratio.Watch{}}
}

// Add counts an attempt of this node.
func (m *Monitor) Add(carrier store.CarrierID, a answerratio.Attempt) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.seen++
	if len(m.own) < maxShared {
		m.own = append(m.own, attempt{carrier, a})
	} else if i := rand.N(m.seen); i < maxShared { // reservoir sampling
		m.own[i] = attempt{carrier, a}
	}
}

func (m *Monitor) receive(attempts []attempt) {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := m.clock.Now()
	for _, a := range attempts {
		if a.At.After(now) { // the sender's clock is ahead
			a.At = now
		}
		if len(m.pending) < maxPending {
			m.pending = append(m.pending, a)
		}
	}
}

// Run judges and shares attempts until ctx is done.
func (m *Monitor) Run(ctx context.Context) error {
	for pacing.Sleep(ctx, pacing.Aligned(m.clock), shareInterval) {
		if own := m.endInterval(); len(own) > 0 && m.share != nil {
			m.share(ctx, own)
		}
	}
	return nil
}

// endInterval judges the pending attempts, and returns this node's new ones. These wait for those of the other nodes, so that a sample
// mixes the nodes as the calls did.
func (m *Monitor) endInterval() (own []attempt) {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := m.clock.Now()
	slices.SortFunc(m.pending, func(a, b attempt) int { return a.At.Compare(b.At) })
	var young []attempt // from nodes that have ended this interval a moment earlier
	for _, a := range m.pending {
		if now.Sub(a.At) < shareInterval {
			young = append(young, a)
			continue
		}
		if m.watches[a.Carrier] == nil {
			m.watches[a.Carrier] = &answerratio.Watch{}
		}
		m.watches[a.Carrier].Add(now, a.Attempt)
	}
	own = m.own
	m.pending, m.own, m.seen = append(young, own...), nil, 0
	return own
}

// Drop returns nil unless a carrier's answer ratio is low now.
func (m *Monitor) Drop(carrier store.CarrierID) *answerratio.Drop {
	m.mu.Lock()
	defer m.mu.Unlock()
	if w := m.watches[carrier]; w != nil {
		return w.Drop(m.clock.Now())
	}
	return nil
}
