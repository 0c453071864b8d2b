package cpu

import "testing"

func TestShares(t *testing.T) {
	r, err := parse("cpu  30 5 10 20 5 2 3 25 0 0\ncpu0 1\ncpu1 1\nctxt 9\nprocs_running 4\nprocs_blocked 0\n")
	if idle, steal := r.Since(Reading{steal: 15, busy: 35}); err != nil || idle != 0.5 || steal != 0.2 || r.CPUs != 2 || r.Runnable != 3 {
		t.Errorf("%+v, %v: idle %v, steal %v", r, err, idle, steal)
	}
	if idle, _ := r.Since(r); idle != 1 {
		t.Errorf("counters that do not advance show %v idle", idle)
	}
	if _, err := parse("cpu 1 2"); err == nil {
		t.Error("a truncated file is accepted")
	}
	if r, err := Read(); err != nil || r.CPUs == 0 {
		t.Errorf("this machine: %+v, %v", r, err)
	}
}
