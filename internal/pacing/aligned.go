package pacing

import (
	"reflect"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jonboulle/clockwork"
)

// origin is where the grid of aligned clocks begins. It differs between nodes, so they do not all query the database at once.
var origin = time.Now()

// shift is the time.Duration by which AlignWith has moved the grid.
var shift atomic.Int64

// AlignWith moves the grid onto the ticks of a time.Ticker that has just been made, for a library whose tickers cannot be aligned.
// It moves by less than the ticker's interval.
func AlignWith(interval time.Duration) { shift.Store(int64(max(time.Since(origin), 0) % interval)) }

// Aligned returns a clock for the loops that run as long as the node does. Its NewTicker and NewTimer fire at the multiples of their
// interval since the process has started. The loops then share their wake-ups, which cost an idle node more than their work does.
// A ticker begins with the next multiple, and a timer takes the one that is nearest to its time.
//
// It is not for timeouts, and not for the loops of calls, which would all run at once. An injected clock is returned as it is.
func Aligned(clock clockwork.Clock) clockwork.Clock {
	if reflect.TypeOf(clock) != reflect.TypeOf(Real) {
		return clock
	}
	return alignedClock{clock}
}

type alignedClock struct{ clockwork.Clock }

func (c alignedClock) NewTimer(interval time.Duration) clockwork.Timer {
	wait := untilMultiple(interval)
	if wait < interval/2 { // a loop may compare what it finds with its last round
		wait += interval
	}
	return c.Clock.NewTimer(wait)
}

func (alignedClock) NewTicker(interval time.Duration) clockwork.Ticker {
	t := &alignedTicker{ticks: make(chan time.Time, 1), interval: interval}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.timer = time.AfterFunc(untilMultiple(interval), t.tick)
	return t
}

// untilMultiple returns the time until the next multiple of interval.
func untilMultiple(interval time.Duration) time.Duration {
	if interval <= 0 {
		return 0
	}
	elapsed := time.Since(origin)
	if elapsed < 0 { // fake time begins before the origin, and its grid must be the same in each run
		return interval - time.Duration(time.Now().UnixNano())%interval
	}
	return interval - (elapsed-time.Duration(shift.Load()))%interval
}

// alignedTicker sets a timer for each tick, because the phase of a time.Ticker cannot be chosen.
type alignedTicker struct {
	ticks chan time.Time

	mu       sync.Mutex
	interval time.Duration // 0 while it is stopped
	timer    *time.Timer
}

func (t *alignedTicker) tick() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.interval <= 0 {
		return
	}
	t.timer.Reset(untilMultiple(t.interval))
	select {
	case t.ticks <- time.Now():
	default:
	}
}

func (t *alignedTicker) Chan() <-chan time.Time { return t.ticks }

func (t *alignedTicker) Reset(interval time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.interval = interval
	t.timer.Reset(untilMultiple(interval))
}

func (t *alignedTicker) Stop() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.interval = 0
	t.timer.Stop()
}
