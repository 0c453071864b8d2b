package mirror

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/journal"
)

const (
	// maxWaiting charges wait for a standby. Beyond that the oldest are dropped, and the copies have a gap.
	maxWaiting = 20_000
	// recordSize is above that of a usage record as JSON, without its quality report.
	recordSize = 3 << 10
	// idleInterval is the pause between shipments without charges, by which a standby knows that none is missing.
	idleInterval = 3 * time.Second
	// retryStandby is how long a standby that has failed is passed over.
	retryStandby = time.Minute
	// lastTime is for the charges of a stopping node's last calls.
	lastTime = time.Second
)

// Shipper sends charges to a standby. Make one with NewShipper; call Run. It is safe for concurrent use.
type Shipper struct {
	transport Transport
	logger    hclog.Logger
	// The last standby that did not answer; owned by Run.
	failed   string
	failedAt time.Time

	mu      sync.Mutex
	waiting []charge
	removed int       // from waiting, ever
	from    time.Time // all charges since then are waiting
}

type charge struct {
	store.XDR
	at time.Time
}

// NewShipper returns one.
func NewShipper(t Transport, logger hclog.Logger) *Shipper {
	return &Shipper{transport: t, logger: logger, from: time.Now().UTC()}
}

// Add queues a charge.
func (s *Shipper) Add(x store.XDR) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.waiting) == maxWaiting {
		s.remove(1, s.waiting[0].at)
	}
	s.waiting = append(s.waiting, charge{x, time.Now().UTC()})
}

// remove drops the oldest charges. The lock is held.
func (s *Shipper) remove(n int, until time.Time) {
	clear(s.waiting[:n])
	s.waiting, s.removed, s.from = s.waiting[n:], s.removed+n, until
}

// Run ships until ctx is done.
func (s *Shipper) Run(ctx context.Context, state func() journal.State) error {
	tick := time.NewTicker(interval)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			for s.ship(ctx, state(), idleInterval) {
			}
		case <-ctx.Done():
			last, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastTime)
			defer cancel()
			for s.ship(last, state(), 0) {
			}
			return nil
		}
	}
}

// ship sends one shipment, an empty one only after some idle time. It reports whether another is due at once.
func (s *Shipper) ship(ctx context.Context, state journal.State, idle time.Duration) (more bool) {
	c, records, end, more := s.next()
	if len(records) == 0 && c.Until.Sub(c.From) < idle {
		return false
	}
	standby, found := s.standby()
	if !found {
		return false
	}
	c.Node, c.Journal, c.Database, c.Oldest = state.ID.Node, state.ID.ID, state.Database, state.Oldest
	if len(records) > 0 {
		c.Records, _ = json.Marshal(records) // the journal has encoded them before
	}
	ctx, cancel := context.WithTimeout(ctx, rpcTimeout)
	defer cancel()
	if err := s.transport.Ship(ctx, standby, c); err != nil {
		s.logger.Debug("copying charges to a node failed; retrying", "node", standby.Node, "error", err)
		s.failed, s.failedAt = standby.Node, time.Now()
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if end >= s.removed { // else an overflow has taken them, and more
		s.remove(end-s.removed, c.Until)
	}
	return more
}

// next returns the oldest charges that fit into an RPC, and the value of removed without them.
func (s *Shipper) next() (c Charges, records []store.XDR, end int, more bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	c, size := Charges{From: s.from, Until: time.Now().UTC()}, 0
	for i, waiting := range s.waiting {
		if size += recordSize + len(waiting.Quality); size > pieceSize && i > 0 {
			c.Until, more = s.waiting[i-1].at, true
			break
		}
		records = append(records, waiting.XDR)
	}
	return c, records, s.removed + len(records), more
}

// standby is the first reachable peer. After a failure it is the next one, for a while.
func (s *Shipper) standby() (store.Place, bool) {
	peers := slices.DeleteFunc(s.transport.Peers(), func(p Peer) bool { return !p.Reachable })
	if len(peers) == 0 {
		return store.Place{}, false
	}
	i := slices.IndexFunc(peers, func(p Peer) bool { return p.Node == s.failed })
	if time.Since(s.failedAt) > retryStandby {
		i = -1
	}
	return peers[(i+1)%len(peers)].Place, true
}
