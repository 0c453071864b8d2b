package engine

import (
	"testing"
	"testing/synctest"
	"time"
)

// A worker keeps its processor before its ticks only for a while after a timer has rung late. Either way it wakes on time.
func TestAlarmRingsEarlyOnABusyNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begun, kept := time.Now(), time.Duration(0)
		var held time.Duration // by others, after the next timer has rung
		due := time.Duration(0)
		a := alarm{timer: time.NewTimer(0), keep: func(d time.Duration) { kept = d; time.Sleep(d) }}
		a.now = func() time.Duration {
			if time.Since(begun) >= due-lead && kept == 0 {
				time.Sleep(held)
				held = 0
			}
			return time.Since(begun)
		}
		tick := func(others time.Duration) (late time.Duration) {
			due, held, kept = due+FrameTime, others, 0
			a.wait(t.Context(), due)
			return time.Since(begun) - due
		}
		if late := tick(tardy); late != tardy || tick(0) != 0 || kept != 0 {
			t.Errorf("a quiet node: %v late, then it keeps its processor for %v", late, kept)
		}
		tick(2 * tardy)
		if late := tick(7 * time.Millisecond); late != 0 || kept != lead-7*time.Millisecond {
			t.Errorf("a busy node: %v late, and it keeps its processor for %v", late, kept)
		}
		for range waryTime / FrameTime {
			tick(0)
		}
		if kept != 0 {
			t.Errorf("a node that is quiet again keeps its processor for %v", kept)
		}
	})
}

func TestKeepProcessorSleeps(t *testing.T) {
	for _, d := range []time.Duration{-time.Hour, 0, 30 * time.Millisecond} { // longer than the scheduler lets it be
		begun := time.Now()
		if keepProcessor(d); time.Since(begun) < d {
			t.Errorf("it has slept %v of %v", time.Since(begun), d)
		}
	}
}
