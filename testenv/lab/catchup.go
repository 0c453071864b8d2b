package lab

import (
	"fmt"
	"os"
	"strconv"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// After a long pause, a node has work for dozens of threads at once. In a cluster they would run on its own machine. In a lab they take
// the CPUs from the other nodes and from the callers, whose audio then has gaps that no cluster would have.
const (
	longPause   = 15 * time.Second
	catchUpTime = 1500 * time.Millisecond
)

// ResumeInBackground is Resume, but after a long pause the process catches up with the CPU time that all others leave.
func (p *Process) ResumeInBackground() error {
	p.mu.Lock()
	if p.paused && !p.willRestart() && time.Since(p.pausedAt) >= longPause {
		if process := p.cmd.Process; mayRaise(process.Pid) {
			setPolicy(process, unix.SCHED_NORMAL, unix.SCHED_IDLE)
			time.AfterFunc(catchUpTime, func() { setPolicy(process, unix.SCHED_IDLE, unix.SCHED_NORMAL) })
		}
	}
	p.mu.Unlock()
	return p.Resume()
}

// mayRaise reports whether a process could get its priority back, which needs a privilege.
func mayRaise(pid int) bool {
	raw, err := unix.Getpriority(unix.PRIO_PROCESS, pid) // 20 - nice
	return err == nil && unix.Setpriority(unix.PRIO_PROCESS, pid, -20) == nil && unix.Setpriority(unix.PRIO_PROCESS, pid, 20-raw) == nil
}

// setPolicy changes the scheduling policy of a process's threads. It looks again after any change, because new threads inherit the old one.
func setPolicy(process *os.Process, from, to uint32) {
	for changed := true; changed && process.Signal(syscall.Signal(0)) == nil; {
		changed = false
		threads, _ := os.ReadDir(fmt.Sprintf("/proc/%d/task", process.Pid)) // it may have ended just now
		for _, thread := range threads {
			id, _ := strconv.Atoi(thread.Name())
			if attr, err := unix.SchedGetAttr(id, 0); err == nil && attr.Policy == from {
				attr.Policy = to
				changed = unix.SchedSetAttr(id, attr, 0) == nil || changed
			}
		}
	}
}
