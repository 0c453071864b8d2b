package lab

import (
	"os/exec"
	"testing"

	"golang.org/x/sys/unix"
)

func TestAProcessGetsItsPriorityBack(t *testing.T) {
	child := exec.CommandContext(t.Context(), "sleep", "600")
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = child.Wait() })
	const nice = 3
	if unix.Setpriority(unix.PRIO_PROCESS, child.Process.Pid, nice) != nil || !mayRaise(child.Process.Pid) {
		t.Skip("raising a priority needs CAP_SYS_NICE")
	}
	for _, change := range [][2]uint32{{unix.SCHED_NORMAL, unix.SCHED_IDLE}, {unix.SCHED_IDLE, unix.SCHED_NORMAL}} {
		setPolicy(child.Process, change[0], change[1])
		if got, err := unix.SchedGetAttr(child.Process.Pid, 0); err != nil || got.Policy != change[1] || got.Nice != nice {
			t.Errorf("got %+v (%v), want the policy %d and nice %d", got, err, change[1], nice)
		}
	}
}
