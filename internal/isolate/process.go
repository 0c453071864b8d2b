package isolate

import (
	"fmt"
	"os"
	"os/exec"
	"runtime/debug"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// niceness leaves a child about a tenth of a processor that the node wants too. At 19 it would starve while a caller waits for it.
const niceness = 10

// StartInBackground starts a command that yields the processor to the node, and that the kernel kills first when memory runs out.
// The command must come from [exec.CommandContext]; its own children end with it.
func StartInBackground(c *exec.Cmd) error {
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	c.Cancel = func() error { return unix.Kill(-c.Process.Pid, unix.SIGKILL) }
	if err := c.Start(); err != nil {
		return err
	}
	yield(c.Process.Pid)
	return nil
}

// yield lowers the priority of a process that leads its group. That fails only if the process has ended already,
// or in a sandbox that forbids it; the process's work is still good then.
func yield(pid int) {
	_ = unix.Setpriority(unix.PRIO_PGRP, pid, niceness) // by its group: each thread has a priority of its own
	_ = os.WriteFile(fmt.Sprintf("/proc/%d/oom_score_adj", pid), []byte("1000"), 0)
}

// limitSelf has the kernel enforce the child's limits.
func limitSelf(processor time.Duration) error {
	yield(os.Getpid()) // the parent may not have got to it yet
	// The limit is on address space: Linux lets one mapping of any size past RLIMIT_DATA, the way Go makes them.
	var pages uint64
	statm, err := os.ReadFile("/proc/self/statm")
	if err == nil {
		_, err = fmt.Sscan(string(statm), &pages)
	}
	if err != nil {
		return fmt.Errorf("read the size of the process: %w", err)
	}
	debug.SetMemoryLimit(Memory / 2) // collect garbage before it fragments the address space
	return setLimits(map[int]uint64{
		unix.RLIMIT_AS:   pages*uint64(os.Getpagesize()) + Memory*shadowFactor,
		unix.RLIMIT_CPU:  uint64(processor / time.Second),
		unix.RLIMIT_CORE: 0,
	})
}

// setLimits lowers this process's resource limits.
func setLimits(limits map[int]uint64) error {
	for resource, most := range limits {
		var limit unix.Rlimit
		err := unix.Getrlimit(resource, &limit)
		if err == nil {
			most = min(most, limit.Max)
			err = unix.Setrlimit(resource, &unix.Rlimit{Cur: most, Max: most})
		}
		if err != nil {
			return fmt.Errorf("set resource limit %d: %w", resource, err)
		}
	}
	return nil
}
