package faketime

import (
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// lastTimeouts is enough for the goroutines that end only by a timeout, such as a probe of memberlist that is in flight at its shutdown.
const lastTimeouts = 2 * time.Minute

// processors keeps the process on one processor while any test runs in fake time. On several, a goroutine that reads a timer late
// runs it beside those that are due, and the race detector of Go 1.26 crashes: it has one call stack for all timers of a test, without
// a lock.
var processors struct {
	sync.Mutex
	tests  int // that are running
	before int // GOMAXPROCS before the first of them
}

// Test runs a test in fake time. It fails if a goroutine of the test is left at the end. Parallel tests may call it.
func Test(t *testing.T, test func(*testing.T)) {
	t.Helper()
	defer useOneProcessor()()
	synctest.Test(t, func(t *testing.T) {
		t.Cleanup(func() { time.Sleep(lastTimeouts) })
		test(t)
	})
}

func useOneProcessor() (restore func()) {
	processors.Lock()
	defer processors.Unlock()
	processors.tests++
	if processors.tests == 1 {
		processors.before = runtime.GOMAXPROCS(1)
	}
	return func() {
		processors.Lock()
		defer processors.Unlock()
		processors.tests--
		if processors.tests == 0 {
			runtime.GOMAXPROCS(processors.before)
		}
	}
}
