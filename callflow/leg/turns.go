package leg

import (
	"context"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"
)

const (
	// maxWaiting is how many things may wait for the application. When that many do, whoever has
	// another waits: SIP retransmits.
	maxWaiting = 16
	// housekeeping is how often the application is called at least.
	housekeeping = time.Second
	// together is a grid that those calls keep to. To wake a thread costs more than a leg's housekeeping, so one waking serves many.
	together = 100 * time.Millisecond
	// stallThreshold without a look at the clock says that the node stood still.
	stallThreshold = 3 * housekeeping
)

// turns run the goroutine of a leg. It has one only while there is something to handle, because callers
// listen in a conference most of the time, and the stack of a waiting goroutine would be a third of what a
// caller costs. Whoever has something for the application puts it where it is found, and calls Wake. A
// timer wakes the leg when something is due.
//
// There is one goroutine at a time. The lock hands the state that it owns to the next one.
type turns struct {
	leg     *Leg
	waiting chan func()
	open    context.Context // done when nothing is taken any more
	shut    context.CancelFunc

	mu        sync.Mutex
	begun     bool            // things are handled; before that they wait
	busy      bool            // a goroutine is at it, and looks again before it ends
	again     bool            // it was woken meanwhile
	rang      bool            // the clock has to be looked at
	alarm     clockwork.Timer // nil before the first rest
	idleSince instant         // when there was nothing to do last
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

// Begin handles what happens to the leg from now on, until the application is over: first of all first,
// and after as the last. It does not wait.
func (t *turns) Begin(first, after func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.begun, t.busy, t.after = true, true, after
	go t.attend(first)
}

// Do has something done in turn. It waits while too much is waiting, and drops it when the leg is closed.
func (t *turns) Do(f func()) {
	select {
	case t.waiting <- f:
		t.Wake()
	case <-t.open.Done():
	}
}

// Closed is closed when nothing is done in turn any more.
func (t *turns) Closed() <-chan struct{} { return t.open.Done() }

// Wake makes the leg poll the application for work. It does not block.
func (t *turns) Wake() {
	if t.markPending(false) {
		go t.attend(nil)
	}
}

// ring is the alarm, which has a goroutine of its own.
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

// attend is the goroutine. It begins with what is given, if that is not nil. A leg whose application is
// over stays busy, so that none is started any more.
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

// serve does what there is to do, until the application is over, or the leg rests.
func (t *turns) serve(handle func()) (resting bool) {
	if since, frozen := t.wasStalled(); frozen && handle == nil {
		t.leg.app.Thawed(since)
	}
	for !resting && !t.leg.app.Over() { // a leg that rests is no more this goroutine's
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

// rest sets the alarm and lets the goroutine end; it is false if there is something to do after all.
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
