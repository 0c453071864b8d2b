package testenv

import (
	"sync"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/cpu"
)

const (
	// idleShare of the machine's CPU time must have been unused for idleWindow before a further test begins.
	idleShare, idleWindow = 0.15, 300 * time.Millisecond
	// longestPace ends the wait on a machine that other work keeps busy.
	longestPace = 20 * time.Second
)

var (
	pacing sync.Mutex // one test begins at a time, so that the next one sees its load
	paced  sync.Map   // the running tests that have called Pace
)

// Pace delays a test that keeps real time until the machine has CPU time to spare, or no other such test of its package runs. With a
// fixed number of parallel tests, a fast machine idles, and on a slow one audio stalls and timers expire.
//
// A test calls Pace before it sets its deadline. Further calls do nothing.
func Pace(t testing.TB) {
	if _, begun := paced.Load(t); begun {
		return
	}
	pacing.Lock()
	defer pacing.Unlock()
	for end := time.Now().Add(longestPace); time.Now().Before(end) && anyPaced() && !CPUIsIdle(idleShare, idleWindow); {
	}
	paced.Store(t, nil)
	t.Cleanup(func() { paced.Delete(t) })
}

func anyPaced() bool {
	for range paced.Range {
		return true
	}
	return false
}

// CPUIsIdle reports whether a share of all CPU time is unused during the next window. A system that does not tell counts as idle.
func CPUIsIdle(share float64, window time.Duration) bool {
	before, err := cpu.Read()
	if err != nil {
		return true
	}
	time.Sleep(window)
	after, err := cpu.Read()
	idle, _ := after.Since(before)
	return err != nil || idle >= share
}
