package leg

import (
	"context"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/stack"
)

const (
	// maxWaiting bounds the application's queue. Senders block when it is full; SIP retransmits.
	maxWaiting = 16
	// housekeeping is the longest interval between calls to the application.
	housekeeping = time.Second
	// together aligns those calls to a grid. Waking a thread costs more than a leg's housekeeping, so one wake-up serves many.
	together = 100 * time.Millisecond
	// stallThreshold is the gap between clock readings that indicates a stall of the node.
	stallThreshold = 3 * housekeeping
)

// turns runs a leg's goroutine, which exists only while there is work: callers mostly listen, and an idle goroutine's stack would be a
// third of a caller's memory. Producers queue work for the application and call Wake. A timer wakes the leg at its deadlines.
//
// There is one goroutine at a time. The lock hands the state that it owns to the next one.
type turns struct {
	leg     *Leg
	waiting chan func()
	open    context.Context // done when no more work is accepted
	shut    context.CancelFunc

	mu        sync.Mutex
	begun     bool            // until then, work is only queued
	busy      bool            // a goroutine runs, and checks for work before it exits
	again     bool            // it was woken meanwhile
	rang      bool            // deadlines must be checked
	alarm     clockwork.Timer // nil until first idle
	idleSince instant         // when it last became idle
	tickIn    time.Duration   // from then to the next regular tick; 0: it is not set yet
	after     func()          // called at the end
}

// instant is a time by the node's clock, and by the machine's.
type instant struct {
	time.Time
	real time.Time
}

func (t *turns) init(l *Leg) {
	t.leg, t.waiting = l, make(chan func(), maxWaiting)
	t.open, t.shut = context.WithCancel(context.Background())
}

// Begin starts handling the leg's events until the application ends. It runs first before them, and after at the end. It does not block.
func (t *turns) Begin(first, after func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.begun, t.busy, t.after = true, true, after
	go t.work(first)
}

// Do runs f on the leg's turn. It blocks while the queue is full, and drops f if the leg is closed.
func (t *turns) Do(f func()) {
	select {
	case t.waiting <- f:
		t.Wake()
	case <-t.open.Done():
	}
}

// Closed is closed when the leg runs no more turns.
func (t *turns) Closed() <-chan struct{} { return t.open.Done() }

// Wake makes the leg poll the application for work. It does not block.
func (t *turns) Wake() {
	if t.markPending(false) {
		go t.work(nil)
	}
}

// work is attend for an event. A timer's turn mostly finds nothing to do, and needs little stack.
func (t *turns) work(handle func()) {
	stack.Reserve()
	t.attend(handle)
}

// ring is the timer's callback, on its own goroutine.
func (t *turns) ring() {
	if t.markPending(true) {
		t.attend(nil)
	}
}

// markPending records pending work. It reports whether the leg was idle, and so needs a goroutine.
func (t *turns) markPending(rang bool) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.rang = t.rang || rang
	switch {
	case !t.begun:
	case t.busy:
		t.again = true
	default:
		t.busy = true
		t.alarm.Stop()
		return true
	}
	return false
}

// attend is the leg's goroutine. It runs handle first, unless that is nil. A leg whose application has ended stays busy, so that no
// further goroutine starts.
func (t *turns) attend(handle func()) {
	resting := false
	if t.leg.contain(func() { resting = t.serve(handle) }) != nil {
		t.leg.app.Broken()
	}
	if !resting {
		_ = t.leg.contain(t.leg.Detach)
		_ = t.leg.contain(t.after)
	}
}

// serve handles work until the application ends or the leg is idle.
func (t *turns) serve(handle func()) (resting bool) {
	if since, frozen := t.wasStalled(); frozen && handle == nil {
		t.leg.app.Thawed(since)
	}
	for !resting && !t.leg.app.Over() { // this goroutine no longer owns an idle leg
		if handle == nil {
			handle = t.next()
		}
		if handle == nil {
			resting = t.rest()
			continue
		}
		handle()
		handle = nil
	}
	return resting
}

// wasStalled reports whether the alarm was so late that the node must have stalled. Audio runs in real time, so a jump of an injected
// clock alone is no stall.
func (t *turns) wasStalled() (since time.Time, frozen bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	gap := t.leg.config.Clock.Now().Sub(t.idleSince.Time)
	return t.idleSince.Time, gap > stallThreshold && time.Since(t.idleSince.real) > max(stallThreshold, gap/2)
}

// next returns the next task, or nil.
func (t *turns) next() (handle func()) {
	if handle = t.leg.audio.heard(); handle != nil {
		return handle
	}
	if handle = t.leg.app.Ready(); handle != nil {
		return handle
	}
	select {
	case handle = <-t.waiting:
		return handle
	default:
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.rang {
		t.rang, t.tickIn = false, 0
		return t.leg.app.Tick
	}
	return nil
}

// rest sets the timer and lets the goroutine exit. It returns false if work has arrived.
func (t *turns) rest() bool {
	due := t.leg.app.Due()
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.again {
		t.again = false
		return false
	}
	now := t.leg.config.Clock.Now()
	left := housekeeping - time.Duration(now.UnixNano())%together
	if t.tickIn != 0 { // other work must not postpone it
		left = t.tickIn - now.Sub(t.idleSince.Time)
	}
	t.idleSince, t.tickIn = instant{now, time.Now()}, left
	if !due.IsZero() {
		left = min(left, due.Sub(t.idleSince.Time))
	}
	if left <= 0 {
		t.rang = true
		return false
	}
	if t.alarm == nil {
		t.alarm = t.leg.config.Clock.AfterFunc(left, t.ring)
	} else {
		t.alarm.Reset(left)
	}
	t.busy = false
	return true
}
