package procs

import (
	"context"
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/conclave-voice/conclave/internal/pacing"
)

const (
	// checkInterval is how often the CPU time is measured.
	checkInterval = 100 * time.Millisecond
	// busyTime is the CPU time between two checks that shows work.
	busyTime = checkInterval * 2 / 5
	// idleChecks in a row must find no work. Each change of GOMAXPROCS briefly stops all goroutines, so changes must be rare.
	idleChecks = 30
)

var process = governor{setProcessors: runtime.GOMAXPROCS, cpuTime: cpuTime}

// Run lowers GOMAXPROCS whenever the process is idle, until ctx is done. It is for the only node of a program. If the environment sets
// GOMAXPROCS, it changes nothing.
func Run(ctx context.Context) error {
	if os.Getenv("GOMAXPROCS") == "" {
		process.run(ctx)
	}
	<-ctx.Done()
	return nil
}

// Need restores all processors at once, and keeps them for a few seconds. While the process has them, it takes no lock.
func Need() { process.need() }

// governor decides on the number of processors.
type governor struct {
	setProcessors func(int) (before int)
	cpuTime       func() time.Duration

	idle atomic.Int64 // the checks since the last work

	mu      sync.Mutex
	lowered bool
	all     int // the processors to restore
}

func (g *governor) run(ctx context.Context) {
	defer g.need()
	checked, used := time.Now(), g.cpuTime()
	for range pacing.Ticks(ctx, pacing.Aligned(pacing.Real), checkInterval) {
		now, total := time.Now(), g.cpuTime()
		// On a saturated machine, one thread gets little CPU time however much work it has. A missed check shows that.
		if total-used >= busyTime || now.Sub(checked) >= 2*checkInterval {
			g.need()
		} else if g.idle.Add(1) == idleChecks {
			g.apply()
		}
		checked, used = now, total
	}
}

func (g *governor) need() {
	if g.idle.Swap(0) >= idleChecks {
		g.apply()
	}
}

// apply reads idle under the lock, so the last of two concurrent calls leaves the right number.
func (g *governor) apply() {
	g.mu.Lock()
	defer g.mu.Unlock()
	lower := g.idle.Load() >= idleChecks
	if lower && !g.lowered {
		g.all = g.setProcessors(1)
	} else if !lower && g.lowered {
		g.setProcessors(g.all)
	}
	g.lowered = lower
}

// cpuTime returns the CPU time of all threads. Unlike ClockGettime, Getrusage does not wake the runtime's monitor thread.
func cpuTime() time.Duration {
	var used unix.Rusage
	_ = unix.Getrusage(unix.RUSAGE_SELF, &used) // fails only for bad arguments
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}
