package day

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
	"unsafe"

	"github.com/jonboulle/clockwork"
)

// wallClock is one machine's clock. It runs at the true rate, but may be stepped. Differences between its times are true while they have
// monotonic readings. Times that were stored or sent lack those, so their differences include the steps.
type wallClock struct {
	clockwork.Clock
	ahead atomic.Int64 // offset from the true time
}

func newWallClock() *wallClock { return &wallClock{Clock: clockwork.NewRealClock()} }

// steady is a time with a monotonic reading, which those of a bubble lack.
var steady = time.Now()

// Now changes what a time shows, and keeps its monotonic reading. The time package has no way to do
// so: package fault does it likewise.
func (c *wallClock) Now() time.Time {
	t := steady.Add(time.Since(dayBegins))
	shows := t.Add(dayBegins.Sub(steady.Round(0)) + time.Duration(c.ahead.Load()))
	type reading struct { // as time.Time begins
		wall uint64
		ext  int64
	}
	(*reading)(unsafe.Pointer(&shows)).ext = (*reading)(unsafe.Pointer(&t)).ext
	return shows
}

func (c *wallClock) Since(t time.Time) time.Duration { return c.Now().Sub(t) }
func (c *wallClock) Until(t time.Time) time.Duration { return t.Sub(c.Now()) }

// set sets it forward, or back.
func (c *wallClock) set(by time.Duration) { c.ahead.Add(int64(by)) }

// The rest relies on this, and it on how the time package keeps a time.
func TestClocksAreSet(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(dayBegins))
		clock := newWallClock()
		before := clock.Now()
		if !before.Equal(dayBegins) {
			t.Errorf("it begins at %v", before)
		}
		for _, step := range []time.Duration{time.Hour, -3 * time.Hour} {
			clock.set(step)
			time.Sleep(1500 * time.Millisecond)
		}
		after := clock.Now()
		if passed, shown := after.Sub(before), after.Round(0).Sub(before.Round(0)); passed != 3*time.Second || shown != passed-2*time.Hour {
			t.Errorf("%v have passed, and the clock shows %v", passed, shown)
		}
	})
}
