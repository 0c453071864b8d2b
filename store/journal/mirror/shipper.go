package mirror

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/journal"
)

const (
	// maxWaiting charges wait for a mirror. Beyond that the oldest are dropped, and the copies have a gap.
	maxWaiting = 20_000
	// recordSize is above that of a stay or a usage record as JSON, without its quality report.
	recordSize = 3 << 10
	// idleInterval is the pause between the shipments of a node without stays, by which a mirror knows that none is missing.
	idleInterval = 3 * time.Second
	// retryMirror is how long a mirror that has failed is passed over.
	retryMirror = time.Minute
	// lastTime is for the charges of a stopping node's last calls.
	lastTime = time.Second
)

// Shipper sends charges and open stays to a mirror. Make one with NewShipper; call Run. It is safe for concurrent use.
type Shipper struct {
	transport Transport
	logger    hclog.Logger
	started   time.Time
	round     atomic.Uint64
	// Owned by Run.
	failed   string // the last mirror that did not answer
	failedAt time.Time
	holder   store.Place // of the current round
	roundAt  time.Time
	openAt   time.Time // when an open stay was last sent

	mu      sync.Mutex
	waiting []charge
	removed int       // from waiting, ever
	from    time.Time // all charges since then are waiting
	changed map[store.ParticipantID]*change
}

type charge struct {
	store.XDR
	at time.Time
}

// change is the latest state of a stay, if the mirror lacks it.
type change struct {
	store.OpenStay
	at    time.Time
	moved bool
}

// NewShipper returns one.
func NewShipper(t Transport, logger hclog.Logger) *Shipper {
	s := &Shipper{transport: t, logger: logger, started: time.Now(), changed: map[store.ParticipantID]*change{}}
	s.from = s.started
	s.round.Store(1)
	return s
}

// Add queues a charge.
func (s *Shipper) Add(x store.XDR) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.waiting) == maxWaiting {
		s.remove(1, s.waiting[0].at)
		s.round.Add(1) // the mirror does not know which stays have ended in the gap
	}
	delete(s.changed, x.ID)
	s.waiting = append(s.waiting, charge{x, time.Now()})
}

// Round, Open and Forget are billing.Mirror.
func (s *Shipper) Round() uint64 { return s.round.Load() }

// Open queues the state of a stay, in place of an earlier one.
func (s *Shipper) Open(stay store.OpenStay) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.changed[stay.Participant.ID] = &change{OpenStay: stay, at: time.Now()}
}

// Forget queues the removal of a stay. If too many wait, the mirror keeps it, and the database refuses its record as outdated.
func (s *Shipper) Forget(id store.ParticipantID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.changed, id)
	if len(s.changed) < maxWaiting {
		s.changed[id] = &change{moved: true}
	}
}

// remove drops the oldest charges. The lock is held.
func (s *Shipper) remove(n int, until time.Time) {
	clear(s.waiting[:n])
	s.waiting, s.removed, s.from = s.waiting[n:], s.removed+n, until
}

// Run ships until ctx is done.
func (s *Shipper) Run(ctx context.Context, state func() journal.State) error {
	for range pacing.Ticks(ctx, pacing.Aligned(pacing.Real), interval) {
		for s.ship(ctx, state(), idleInterval) {
		}
	}
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastTime)
	defer cancel()
	for s.ship(last, state(), 0) {
	}
	return nil
}

// ship sends one shipment, an empty one only after some idle time. It reports whether another is due at once.
func (s *Shipper) ship(ctx context.Context, state journal.State, idle time.Duration) (more bool) {
	mirror, found := s.mirror()
	if !found {
		return false
	}
	if mirror != s.holder || time.Since(s.roundAt) > roundTime {
		s.holder, s.roundAt = mirror, time.Now()
		s.round.Add(1)
	}
	next := s.next()
	if len(next.Open) > 0 {
		s.openAt = time.Now()
	}
	// Each shipment says that the open stays have lasted until then.
	if len(next.records)+len(next.changes) == 0 && next.Until.Sub(next.From) < idle && time.Since(s.openAt) > roundTime+idle {
		return false
	}
	c := next.Charges
	c.Node, c.Journal, c.Database, c.Oldest = state.ID.Node, state.ID.ID, state.Database, state.Oldest
	c.From, c.Until, c.Uptime = c.From.UTC(), c.Until.UTC(), c.Until.Sub(s.started)
	if len(next.records) > 0 {
		c.Records, _ = json.Marshal(next.records) // the journal has encoded them before
	}
	ctx, cancel := context.WithTimeout(ctx, rpcTimeout)
	defer cancel()
	if err := s.transport.Ship(ctx, mirror, c); err != nil {
		s.logger.Debug("copying charges to a node failed; retrying", "node", mirror.Node, "error", err)
		s.failed, s.failedAt = mirror.Node, time.Now()
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if next.end >= s.removed { // else an overflow has taken them, and more
		s.remove(next.end-s.removed, next.Until)
	}
	maps.DeleteFunc(s.changed, func(id store.ParticipantID, latest *change) bool { return next.changes[id] == latest })
	return next.more
}

// shipment is as much as fits into an RPC.
type shipment struct {
	Charges
	records []store.XDR
	end     int // the value of Shipper.removed without them
	changes map[store.ParticipantID]*change
	more    bool
}

// next takes the oldest charges, and open stays if all charges fit.
func (s *Shipper) next() shipment {
	s.mu.Lock()
	defer s.mu.Unlock()
	next, size := shipment{Charges: Charges{From: s.from, Until: time.Now()}, changes: map[store.ParticipantID]*change{}}, 0
	for i, waiting := range s.waiting {
		if size += recordSize + len(waiting.Quality); size > pieceSize && i > 0 {
			next.Until, next.more = s.waiting[i-1].at, true
			break
		}
		next.records = append(next.records, waiting.XDR)
	}
	next.end = s.removed + len(next.records)
	for id, c := range s.changed {
		if size += recordSize; size > pieceSize {
			next.more = true
			break
		}
		next.changes[id] = c
		if c.moved {
			next.Moved = append(next.Moved, id)
			continue
		}
		stay := c.OpenStay
		stay.Lasted += next.Until.Sub(c.at)
		next.Open = append(next.Open, stay)
	}
	return next
}

// mirror is the first reachable peer. After a failure it is the next one, for a while.
func (s *Shipper) mirror() (store.Place, bool) {
	peers := slices.DeleteFunc(s.transport.Peers(), func(p Peer) bool { return !p.Reachable })
	if len(peers) == 0 {
		return store.Place{}, false
	}
	i := slices.IndexFunc(peers, func(p Peer) bool { return p.Node == s.failed })
	if time.Since(s.failedAt) > retryMirror {
		i = -1
	}
	return peers[(i+1)%len(peers)].Place, true
}
