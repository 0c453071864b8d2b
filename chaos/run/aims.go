package run

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/chaos/model"
	"github.com/conclave-voice/conclave/chaos/scenario"
)

// aims hands the users' steps to the faults that wait for one.
type aims struct {
	mu      sync.Mutex
	waiting map[*scenario.Step]chan struct{}
}

// await returns when a fault is due, and reports whether its step was taken.
func (a *aims) await(ctx context.Context, fault scenario.Step) (hit bool) {
	taken := make(chan struct{})
	a.mu.Lock()
	a.waiting[&fault] = taken
	a.mu.Unlock()
	select {
	case <-taken:
		hit = true
		sleep(ctx, fault.Aim.Delay)
	case <-time.After(scenario.AimTime):
	case <-ctx.Done():
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.waiting, &fault)
	return hit
}

func (a *aims) step(verb model.Verb, nodes []string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for fault, taken := range a.waiting {
		there := func(node string) bool {
			return slices.Contains(fault.On, node) || slices.Contains(fault.On, scenario.SiteOf(node))
		}
		if fault.Aim.Verb == verb && (len(fault.On) == 0 || slices.ContainsFunc(nodes, there)) {
			close(taken)
			delete(a.waiting, fault)
		}
	}
}
