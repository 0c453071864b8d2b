package outbox

import (
	"context"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

const (
	attemptTime = 10 * time.Second // for one attempt
	lastTime    = 5 * time.Second  // for the remaining writes at shutdown
	retryFirst  = 50 * time.Millisecond
	retryMost   = 5 * time.Second
)

// Write is a queued write.
type Write struct {
	What string // for the log: "end of conference 0190…"
	Do   func(ctx context.Context) error
	Done func() // called once the write has succeeded or was refused for good; may be nil
	// Urgent ends the wait of Outbox.Gather.
	Urgent bool
}

// Outbox queues writes. Make one with New; call Run.
type Outbox struct {
	// Gather is how long a write to an idle outbox waits for more, in real time. Set it before Run.
	Gather time.Duration

	queue  chan Write
	urgent chan struct{} // of size 1
	logger hclog.Logger
}

// New makes an outbox that holds capacity writes. When it is full, Put waits.
func New(capacity int, logger hclog.Logger) *Outbox {
	return &Outbox{queue: make(chan Write, capacity), urgent: make(chan struct{}, 1), logger: logger}
}

// Put queues a write, behind those before it. It waits while the outbox is full.
func (o *Outbox) Put(w Write) {
	o.queue <- w
	if w.Urgent {
		pacing.Wake(o.urgent)
	}
}

// Flush waits until the writes that are queued now are done, or ctx is.
func (o *Outbox) Flush(ctx context.Context) {
	done := make(chan struct{})
	select {
	case o.queue <- Write{What: "nothing", Do: func(context.Context) error { return nil }, Done: func() { close(done) }}:
		pacing.Wake(o.urgent)
	case <-ctx.Done():
		return
	}
	select {
	case <-done:
	case <-ctx.Done():
	}
}

// Waiting is how many writes are queued.
func (o *Outbox) Waiting() int { return len(o.queue) }

// Run writes until ctx is done, and then what is still queued, in at most 5 s.
// Nothing may be put after that.
func (o *Outbox) Run(ctx context.Context) error {
	for {
		select {
		case <-o.urgent: // that write is done, or in the queue
		default:
		}
		idle := len(o.queue) == 0
		select {
		case w := <-o.queue:
			if idle && o.Gather > 0 {
				o.gather()
			}
			o.writeGroup(ctx, w)
		case <-ctx.Done():
			o.drain()
			return nil
		}
	}
}

func (o *Outbox) gather() {
	select {
	case <-time.After(o.Gather):
	case <-o.urgent:
	}
}

// retry repeats a write that has failed with err, until it succeeds, is refused for good, or ctx is done; then it tries a last time. It
// backs off in real time, because the store is real.
func (o *Outbox) retry(ctx context.Context, w Write, err error) {
	for n := 1; err != nil; n++ {
		delay := pacing.Backoff(retryFirst, retryMost, n)
		o.logger.Warn("database write failed; retrying", "what", w.What, "error", err, "again_in", delay)
		if !pacing.Sleep(ctx, pacing.Real, delay) {
			o.last(context.WithoutCancel(ctx), w)
			return
		}
		err = o.attempt(context.WithoutCancel(ctx), w)
	}
}

func (o *Outbox) drain() {
	ctx, cancel := context.WithTimeout(context.Background(), lastTime)
	defer cancel()
	for {
		select {
		case w := <-o.queue:
			o.last(ctx, w)
		default:
			return
		}
	}
}

func (o *Outbox) last(ctx context.Context, w Write) {
	if err := o.attempt(ctx, w); err != nil {
		o.logger.Error("database write failed: the node stopped first", "what", w.What, "error", err)
	}
}

// attempt writes once.
func (o *Outbox) attempt(ctx context.Context, w Write) error {
	err := o.start(ctx, w)
	if err == nil {
		o.done(w)
	}
	return err
}

// start calls Do. A permanent error counts as success.
func (o *Outbox) start(ctx context.Context, w Write) error {
	ctx, cancel := context.WithTimeout(ctx, attemptTime)
	defer cancel()
	err := store.Try(o.logger, func() error { return w.Do(ctx) })
	if err != nil && store.Answered(err) {
		o.logger.Error("database write failed: rejected", "what", w.What, "error", err)
		return nil
	}
	return err
}

func (o *Outbox) done(w Write) {
	if w.Done != nil {
		_ = store.Try(o.logger, func() error { w.Done(); return nil }) // it has been written
	}
}
