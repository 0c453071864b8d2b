package cost

import (
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/prometheus/procfs"

	"github.com/conclave-voice/conclave/testenv/figure"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/released"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// programs returns the two executables by the names of their figures. The order of a map varies, so neither is always first.
func programs(t *testing.T) map[string]string {
	return map[string]string{"release": released.Program(t, released.Floor), "build": node.WithoutRace(t)}
}

// size returns the number in an environment variable, or a default.
func size(t *testing.T, variable string, small int) int {
	text := os.Getenv(variable)
	if text == "" {
		return small
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		t.Fatalf("%s=%s: write 1 or more", variable, text)
	}
	return n
}

func record(t *testing.T, name string, value float64, unit string) {
	t.Helper()
	if value <= 0 {
		t.Fatalf("%s is %v %s: the load has missed its target", name, value, unit)
	}
	t.Logf("measured: %s: %.1f %s", name, value, unit)
	must(t, figure.Record(figure.Set{name: value}))
}

// cpuTime returns the CPU time that some processes and their children have had.
func cpuTime(t *testing.T, pids []int) (total time.Duration) {
	all, err := procfs.AllProcs()
	must(t, err)
	found := 0
	for _, p := range all {
		stat, err := p.Stat()
		switch {
		case err != nil: // it has ended
			continue
		case slices.Contains(pids, stat.PID):
			found++
		case !slices.Contains(pids, stat.PPID):
			continue
		}
		total += time.Duration(stat.CPUTime() * float64(time.Second))
	}
	if found != len(pids) {
		t.Fatalf("only %d of the processes %v still run", found, pids)
	}
	return total
}
