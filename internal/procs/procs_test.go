package procs

import (
	"context"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestProcessorsFollowTheWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const all, idleTime = 16, (idleChecks + 1) * checkInterval
		var processors, used, stall atomic.Int64
		processors.Store(all)
		g := &governor{
			setProcessors: func(n int) int { return int(processors.Swap(int64(n))) },
			cpuTime: func() time.Duration {
				time.Sleep(time.Duration(stall.Swap(0)))
				return time.Duration(used.Load())
			},
		}
		after := func(d time.Duration, want int64, when string) {
			t.Helper()
			time.Sleep(d)
			synctest.Wait()
			if got := processors.Load(); got != want {
				t.Fatalf("%d processors %s, want %d", got, when, want)
			}
		}
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		go g.run(ctx)
		after(idleTime/2, all, "soon after the start")
		after(idleTime/2, 1, "when idle")
		used.Add(int64(busyTime / 2))
		after(checkInterval, 1, "after a little work")

		for range 10 {
			g.need()
			after(0, all, "for audio")
			after(time.Second, all, "after audio")
		}
		after(idleTime, 1, "when the audio has ended")

		used.Add(int64(busyTime))
		after(checkInterval, all, "for other work")
		after(idleTime, 1, "when that has ended")

		stall.Store(int64(2 * checkInterval))
		after(3*checkInterval, all, "on a saturated machine")
		after(idleTime, 1, "when the machine has recovered")

		stop()
		after(0, all, "at the end")
	})
}

func TestRunSetsGOMAXPROCSUnlessTheEnvironmentDoes(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(3))
	for variable, want := range map[string]int{"": 1, "3": 3} {
		t.Setenv("GOMAXPROCS", variable)
		synctest.Test(t, func(t *testing.T) {
			go Run(t.Context())
			time.Sleep(time.Minute)
			idle := runtime.GOMAXPROCS(0)
			Need()
			if busy := runtime.GOMAXPROCS(0); idle != want || busy != 3 {
				t.Errorf("GOMAXPROCS=%s: %d processors when idle and %d when needed, want %d and 3", variable, idle, busy, want)
			}
		})
	}
}
