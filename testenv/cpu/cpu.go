package cpu

import (
	"fmt"
	"os"
	"strings"
	"syscall"
	"time"
)

// Reading is the state of the kernel's counters at one moment; see proc_stat(5).
type Reading struct {
	CPUs int
	// Runnable is the length of the run queue: the threads that run or wait for a CPU, without the one that reads.
	Runnable int

	busy, idle, steal int64 // ticks of all CPUs since boot
}

// Read reads the counters.
func Read() (Reading, error) {
	stat, err := os.ReadFile("/proc/stat")
	if err != nil {
		return Reading{}, fmt.Errorf("measure the machine: %w", err)
	}
	return parse(string(stat))
}

func parse(stat string) (r Reading, err error) {
	var user, nice, system, idle, iowait, irq, softirq int64
	_, err = fmt.Sscanf(stat, "cpu %d %d %d %d %d %d %d %d", &user, &nice, &system, &idle, &iowait, &irq, &softirq, &r.steal)
	if err == nil {
		_, running, _ := strings.Cut(stat, "\nprocs_running ")
		_, err = fmt.Sscan(running, &r.Runnable)
	}
	if err != nil {
		return Reading{}, fmt.Errorf("parse /proc/stat: %w", err)
	}
	r.busy, r.idle = user+nice+system+irq+softirq, idle+iowait
	r.CPUs, r.Runnable = strings.Count(stat, "\ncpu"), max(0, r.Runnable-1)
	return r, nil
}

// Since returns the shares of all CPU time since an earlier reading that were unused, and that a hypervisor gave to other machines.
// Counters that do not advance, as in some sandboxes, count as idle.
func (r Reading) Since(before Reading) (idle, steal float64) {
	idle, steal = float64(max(0, r.idle-before.idle)), float64(r.steal-before.steal) // iowait may decrease
	all := idle + steal + float64(r.busy-before.busy)
	if all <= 0 {
		return 1, 0
	}
	return idle / all, steal / all
}

// Used returns the CPU time of this process, and of its descendants that have ended and were waited for.
func Used() (own, children time.Duration) {
	of := func(who int) time.Duration {
		var u syscall.Rusage
		_ = syscall.Getrusage(who, &u) // fails only for invalid arguments
		return time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	return of(syscall.RUSAGE_SELF), of(syscall.RUSAGE_CHILDREN)
}
