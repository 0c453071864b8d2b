package engine

import (
	"os"
	"testing"
	"testing/synctest"
	"time"
)

// A worker sleeps in the kernel and keeps its processor only for a while after it woke late. Either way it wakes on time.
func TestAlarmRingsEarlyOnABusyNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begun := time.Now()
		var slept, kept time.Duration
		var held time.Duration // by others, after the next sleep has ended
		due := time.Duration(0)
		a := alarm{timer: time.NewTimer(0), keep: func(d time.Duration) { kept = d; time.Sleep(d) }}
		a.sleep = func(d time.Duration) { slept = d; time.Sleep(d) }
		a.now = func() time.Duration {
			if time.Since(begun) >= due-lead && kept == 0 {
				time.Sleep(held)
				held = 0
			}
			return time.Since(begun)
		}
		tick := func(others time.Duration) (late time.Duration) {
			due, held, slept, kept = due+FrameTime, others, 0, 0
			a.wait(t.Context(), due)
			return time.Since(begun) - due
		}
		if late := tick(lateWakeUp); late != lateWakeUp || tick(0) != 0 || kept != 0 || slept != 0 {
			t.Errorf("a quiet node: %v late, then it sleeps for %v and keeps its processor for %v", late, slept, kept)
		}
		tick(2 * lateWakeUp)
		for range 2 * earlyWakeTime / FrameTime {
			if late := tick(7 * time.Millisecond); late != 0 || slept == 0 || kept != lead-7*time.Millisecond {
				t.Fatalf("a busy node: %v late, it sleeps for %v and keeps its processor for %v", late, slept, kept)
			}
		}
		for range earlyWakeTime / FrameTime {
			tick(0)
		}
		if kept != 0 || slept != 0 {
			t.Errorf("a node that is quiet again sleeps for %v and keeps its processor for %v", slept, kept)
		}
	})
}

func TestSpareProcessorsNeedSeveralCPUsAndNoLimit(t *testing.T) {
	for _, c := range []struct{ workers, cpus, want int }{{1, 1, 4}, {2, 2, 16}, {32, 32, 76}, {2, 64, 6}} {
		if got := processors(c.workers, c.cpus); got != c.want {
			t.Errorf("%d workers on %d CPUs: %d processors, want %d", c.workers, c.cpus, got, c.want)
		}
	}
}

func TestPriorityIsRaisedAsFarAsAllowed(t *testing.T) {
	for _, c := range []struct{ present, limit, want int }{{0, -20, -niceBoost}, {0, -10, -10}, {0, 0, 0}, {-10, -20, -20}, {5, 19, 5}} {
		got := c.present
		raise(c.present, func(nice int) error {
			if nice < c.limit {
				return os.ErrPermission
			}
			got = nice
			return nil
		})
		if got != c.want {
			t.Errorf("from nice %d with a limit of %d: %d, want %d", c.present, c.limit, got, c.want)
		}
	}
}

func TestSleepsLastLongEnough(t *testing.T) {
	for name, sleep := range map[string]func(time.Duration){"keepProcessor": keepProcessor, "sleepInKernel": sleepInKernel} {
		for _, d := range []time.Duration{-time.Hour, 0, 30 * time.Millisecond} { // longer than the scheduler lets it be
			begun := time.Now()
			sleep(d)
			if time.Since(begun) < d {
				t.Errorf("%s has slept %v of %v", name, time.Since(begun), d)
			}
		}
	}
}
