package billing

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

// SettleStore is the part of the database that settles stays.
type SettleStore interface {
	SettleStay(ctx context.Context, x store.XDR) (settled bool, err error)
	RefuseStay(ctx context.Context, p store.Participant) error
}

const (
	// settleAtOnce is the number of concurrent settlements: enough that a slow account does not block others, few enough to leave database
	// connections for call setup.
	settleAtOnce = 4
	settleTime   = 10 * time.Second // for one attempt
	lastTime     = 5 * time.Second  // for the remaining records at shutdown
	putTime      = 30 * time.Second // for space in the queue
	pauseFirst   = 50 * time.Millisecond
	pauseMost    = 5 * time.Second
)

// Settler writes the xDRs of ended stays to the database, each exactly once, in any order. A record is queued in memory until the
// database accepts it, however long that takes. It is not on disk: if the node dies meanwhile, the stay is still open in the
// database, and [Recover] settles it at the node's last heartbeat. If both happen, the first counts, because the database settles a
// stay only once.
//
// The queue holds at most capacity records. When it is full, Put blocks for up to 30 s, so that calls end more slowly; after that
// the record is left to recovery, logged, and counted in Stats. The same happens to records that are still queued 5 s after
// shutdown began, and to later ones.
//
// While the database fails, one record at a time is retried, with backoff from 50 ms to 5 s. A single record that the database
// refuses is retried likewise, and does not block the others. A record whose stay is unknown to the database, or that contradicts
// it, is dropped and logged in full.
type Settler struct {
	store    SettleStore
	clock    clockwork.Clock
	logger   hclog.Logger
	incoming chan *job     // pointers, because values would waste megabytes
	places   chan struct{} // semaphore: each record holds a slot until it is stored
	stopped  chan struct{} // closed when Run has ended

	settled, repeated, failed, givenUp, left atomic.Uint64
}

// NewSettler returns a Settler with a queue of capacity records. Its Run must be called.
func NewSettler(s SettleStore, capacity int, clock clockwork.Clock, logger hclog.Logger) *Settler {
	return &Settler{store: s, clock: clock, logger: logger, incoming: make(chan *job, capacity),
		places: make(chan struct{}, capacity), stopped: make(chan struct{})}
}

// Stats holds counters since the node started.
type Stats struct {
	Waiting  int    // records that are not in the database yet
	Settled  uint64 // records that settled their stay
	Repeated uint64 // records whose stay had been settled before
	Failed   uint64 // failed attempts, which are retried
	GivenUp  uint64 // records that can never settle a stay
	Left     uint64 // records left to recovery
	Offline  uint64 // stays that continued beyond their reservation
}

// Stats returns the current counters.
func (s *Settler) Stats() Stats {
	return Stats{Waiting: len(s.places), Settled: s.settled.Load(), Repeated: s.repeated.Load(),
		Failed: s.failed.Load(), GivenUp: s.givenUp.Load(), Left: s.left.Load()}
}

// Put queues the xDR of an ended stay. It blocks only while the queue is full.
func (s *Settler) Put(x store.XDR) { s.put(&job{xdr: x}) }

// refuse hands over a stay that has no record, because it may not have begun at all.
func (s *Settler) refuse(p store.Participant) {
	s.put(&job{xdr: blank(p, "", p.JoinedAt, store.CauseError), refused: &p})
}

func (s *Settler) put(j *job) {
	timer := s.clock.NewTimer(putTime)
	defer timer.Stop()
	select {
	case s.places <- struct{}{}:
		s.incoming <- j // same capacity as places, so it never blocks
	case <-timer.Chan():
		s.leave(j.xdr, "the settlement queue is full")
	case <-s.stopped:
		s.leave(j.xdr, "the node has stopped")
	}
	if pacing.IsClosed(s.stopped) {
		s.abandon() // there is no receiver any more
	}
}

// abandon leaves the unreceived records to recovery.
func (s *Settler) abandon() {
	for {
		select {
		case j := <-s.incoming:
			s.leave(j.xdr, "the node has stopped")
		default:
			return
		}
	}
}

// leave leaves a record to recovery.
func (s *Settler) leave(x store.XDR, why string) {
	s.left.Add(1)
	s.logger.Error("settlement failed; this node settles the stay at its next start", "why", why, "participant", x.ID,
		"account", x.AccountID, "ended", x.EndedAt, "amount", x.Amount)
}

// Run settles stays until ctx is done, and then spends at most 5 s on the remaining ones.
func (s *Settler) Run(ctx context.Context) error {
	attempts, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	r := &settling{settler: s, ctx: attempts, results: make(chan result, settleAtOnce), known: map[store.ParticipantID]bool{}}
	r.loop(ctx.Done(), nil)
	deadline := s.clock.NewTimer(lastTime)
	defer deadline.Stop()
	r.hurry()
	r.loop(nil, deadline.Chan())
	cancel()
	for r.underWay > 0 {
		r.finish(<-r.results)
	}
	close(s.stopped)
	for _, j := range append(r.ready, r.pausing...) {
		s.leave(j.xdr, "the node has stopped")
	}
	s.abandon()
	return nil
}

// settling is the state of Run, owned by its goroutine.
type settling struct {
	settler  *Settler
	ctx      context.Context // of the attempts
	results  chan result
	known    map[store.ParticipantID]bool // waiting or under way
	ready    []job                        // first in, first out
	pausing  []job                        // refused individually; few
	underWay int
	failures int       // consecutive, of any record
	notUntil time.Time // no attempt before
	stopping bool      // exit once nothing is left
}

// job is a record to settle, with its retry state.
type job struct {
	xdr      store.XDR
	refused  *store.Participant // the stay, if there is no record
	attempts int
	notUntil time.Time
}

// result is the outcome of an attempt.
type result struct {
	job     job
	settled bool
	err     error
}

// loop runs until done or deadline; with a deadline also ends when nothing is left.
func (r *settling) loop(done <-chan struct{}, deadline <-chan time.Time) {
	r.stopping = deadline != nil
	timer := r.settler.clock.NewTimer(time.Hour)
	defer timer.Stop()
	for {
		wake := r.launch()
		if r.stopping && len(r.known) == 0 && len(r.settler.incoming) == 0 {
			return
		}
		now := r.settler.clock.Now()
		if wake.IsZero() {
			wake = now.Add(time.Hour)
		}
		timer.Reset(max(wake.Sub(now), 0))
		select {
		case j := <-r.settler.incoming:
			r.add(*j)
		case result := <-r.results:
			r.finish(result)
		case <-timer.Chan():
		case <-done:
			return
		case <-deadline:
			return
		}
	}
}

// add takes a record in. The first of a stay counts, as in the store.
func (r *settling) add(j job) {
	if r.known[j.xdr.ID] {
		r.settler.repeated.Add(1)
		<-r.settler.places
		return
	}
	r.known[j.xdr.ID] = true
	r.ready = append(r.ready, j)
}

// launch starts the attempts that are due, and returns the time of the next one; zero if that depends on an event.
func (r *settling) launch() (wake time.Time) {
	now := r.settler.clock.Now()
	if now.Before(r.notUntil) {
		return r.notUntil
	}
	r.pausing = slices.DeleteFunc(r.pausing, func(j job) bool {
		if now.Before(j.notUntil) {
			if wake.IsZero() || j.notUntil.Before(wake) {
				wake = j.notUntil
			}
			return false
		}
		r.ready = append(r.ready, j)
		return true
	})
	most := settleAtOnce
	if r.failures > 0 {
		most = 1 // until one succeeds
	}
	for len(r.ready) > 0 && r.underWay < most {
		j := r.ready[0]
		r.ready = r.ready[1:]
		r.underWay++
		go r.attempt(j)
	}
	return wake
}

// attempt queries the store once. results has capacity for all attempts in flight.
func (r *settling) attempt(j job) {
	ctx, cancel := context.WithTimeout(r.ctx, settleTime)
	defer cancel()
	settled := false
	err := store.Try(r.settler.logger, func() (err error) {
		if j.refused != nil {
			return r.settler.store.RefuseStay(ctx, *j.refused)
		}
		settled, err = r.settler.store.SettleStay(ctx, j.xdr)
		return err
	})
	r.results <- result{j, settled, err}
}

func (r *settling) finish(a result) {
	s := r.settler
	r.underWay--
	switch {
	case a.job.refused != nil && (a.err == nil || errors.Is(a.err, store.ErrNotFound)):
	case errors.Is(a.err, store.ErrNotFound) || errors.Is(a.err, store.ErrInvalid):
		s.givenUp.Add(1)
		s.logger.Error("settlement failed permanently: the database rejects the record", "record", fmt.Sprintf("%+v", a.job.xdr), "error", a.err)
	case a.err != nil:
		r.again(a)
		return
	case a.settled:
		s.settled.Add(1)
	default:
		s.repeated.Add(1)
	}
	r.failures, r.notUntil = 0, time.Time{}
	delete(r.known, a.job.xdr.ID)
	<-s.places
}

// again schedules the retry of a failed record, and briefly delays all others.
func (r *settling) again(a result) {
	now := r.settler.clock.Now()
	r.settler.failed.Add(1)
	a.job.attempts++
	a.job.notUntil = now.Add(pause(a.job.attempts))
	r.pausing = append(r.pausing, a.job)
	r.failures++
	r.notUntil = now.Add(pause(r.failures))
	r.settler.logger.Warn("settlement failed; retrying", "participant", a.job.xdr.ID, "attempt", a.job.attempts,
		"waiting", len(r.settler.places), "error", a.err)
}

// pause returns the exponential backoff after n failures, with jitter so that nodes do not retry together.
func pause(n int) time.Duration {
	d := pacing.Backoff(pauseFirst, pauseMost, n)
	return d/2 + rand.N(d/2)
}

// hurry cancels the backoffs at shutdown.
func (r *settling) hurry() {
	r.notUntil = time.Time{}
	for i := range r.pausing {
		r.pausing[i].notUntil = time.Time{}
	}
}
