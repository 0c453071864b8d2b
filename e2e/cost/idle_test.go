package cost

import (
	"context"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/tools"
)

func TestIdleCluster(t *testing.T) {
	testenv.Long(t)
	tools.NeedNamespaces(t)
	span := time.Duration(size(t, "CONCLAVE_IDLE_SECONDS", 2)) * time.Second
	for name, program := range programs(t) {
		t.Run(name, func(t *testing.T) {
			nodes := startLab(t, program)
			time.Sleep(span / 2) // the work of the start ebbs away
			before, began := cpuTime(t, nodes), time.Now()
			time.Sleep(span)
			each := (cpuTime(t, nodes) - before) / time.Duration(len(nodes))
			record(t, name, 100*each.Seconds()/time.Since(began).Seconds(), "% of a core")
		})
	}
}

// startLab runs a program's own lab, and returns the process ids of its nodes. The lab stays in the foreground, so that it ends with
// a test that is killed.
func startLab(t *testing.T, program string) (pids []int) {
	dir := filepath.Join(t.TempDir(), "lab")
	up := process.Start(t, process.Command{Name: "lab", Path: program, Args: strings.Fields("lab up --sites 2 --nodes 3,1"),
		Env: []string{"CONCLAVE_LAB=" + dir}})
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		_, err := up.Stop(ctx)
		must(t, err)
	})
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	var status lab.Status
	must(t, up.Poll(ctx, func() error { // a lab answers once it is ready
		client, err := lab.NewClient(dir)
		if err == nil {
			status, err = client.Status(ctx)
		}
		return err
	}))
	for _, n := range status.Nodes {
		if !n.Ready {
			t.Fatalf("%s is not ready", n.Name)
		}
		pids = append(pids, n.PID)
	}
	return pids
}
