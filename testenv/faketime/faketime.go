package faketime

import (
	"testing"
	"testing/synctest"
	"time"
)

// lastTimeouts is enough for the goroutines that end only by a timeout, such as a probe of memberlist that is in flight at its shutdown.
const lastTimeouts = 2 * time.Minute

// Test runs a test in fake time. It fails if a goroutine of the test is left at the end. Parallel tests may call it.
func Test(t *testing.T, test func(*testing.T)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		t.Cleanup(func() { time.Sleep(lastTimeouts) })
		test(t)
	})
}
