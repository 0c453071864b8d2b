package intake

import (
	"context"
	"runtime"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/internal/pacing"
)

const (
	// lookEvery is how often a busy node is looked at.
	lookEvery = time.Millisecond
	// maxPause is the longest time between two calls. Other work, such as a large import, must not shut callers out.
	maxPause = 50 * time.Millisecond
	// warnEvery bounds the log lines about refusals.
	warnEvery = 10 * time.Second
)

// Queue lets new calls begin as fast as the node can serve them. It uses the system clock, as the processors do. Make one with
// NewQueue, and call Run. It is safe for concurrent use. A nil Queue lets all calls begin at once.
type Queue struct {
	busy   func() bool
	logger hclog.Logger
	wake   chan struct{} // of size 1

	mu     sync.Mutex
	lanes  lanes[verdict]
	stats  Stats
	warned time.Time
}

// verdict tells a waiting call whether it may begin. Its size is 1.
type verdict chan bool

// Stats has the counters since the node started.
type Stats struct {
	Waiting int    // now
	Delayed uint64 // calls that had to wait
	Refused uint64
}

// NewQueue returns an empty queue. Calls wait while busy reports true.
func NewQueue(busy func() bool, logger hclog.Logger) *Queue {
	return &Queue{busy: busy, logger: logger, wake: make(chan struct{}, 1)}
}

// Admit waits for a new call's turn. It returns false if the call is to be refused, or ctx is done. party names the call's sender, and
// is called only if the call must wait.
func (q *Queue) Admit(ctx context.Context, party func() string) bool {
	if q == nil || q.Stats().Waiting == 0 && !q.busy() {
		return true
	}
	name, v := party(), make(verdict, 1)
	q.mu.Lock()
	q.stats.Delayed++
	q.refuse(q.lanes.add(time.Now(), name, v))
	q.mu.Unlock()
	pacing.Wake(q.wake)
	select {
	case admitted := <-v:
		return admitted
	case <-ctx.Done():
		q.mu.Lock()
		defer q.mu.Unlock()
		q.lanes.remove(name, v)
		return false
	}
}

// Run gives the waiting calls their turns until ctx is done.
func (q *Queue) Run(ctx context.Context) error {
	for {
		select {
		case <-q.wake:
		case <-ctx.Done():
			return nil
		}
		for ctx.Err() == nil && q.Stats().Waiting > 0 {
			for began := time.Now(); q.busy() && time.Since(began) < maxPause; {
				time.Sleep(lookEvery)
			}
			q.release()
			runtime.Gosched() // so that busy counts the work of that call
		}
	}
}

// release refuses the calls that have waited too long, and lets the next one begin.
func (q *Queue) release() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.refuse(q.lanes.expire(time.Now()))
	if q.lanes.waiting > 0 {
		q.lanes.next() <- true
	}
}

// refuse needs the lock.
func (q *Queue) refuse(calls []verdict) {
	for _, v := range calls {
		v <- false
		q.stats.Refused++
	}
	if len(calls) > 0 && time.Since(q.warned) >= warnEvery {
		q.warned = time.Now()
		q.logger.Warn("call setup overload: new calls are refused with 503", "refused", q.stats.Refused,
			"fix", "add nodes, or give this one more processors")
	}
}

// Stats returns the current counters.
func (q *Queue) Stats() Stats {
	q.mu.Lock()
	defer q.mu.Unlock()
	stats := q.stats
	stats.Waiting = q.lanes.waiting
	return stats
}
