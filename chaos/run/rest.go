package run

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/testenv/invariants"
)

// awaitRest waits up to the scenario's rest time for the system to become idle, and records any leftovers.
func (r *runner) awaitRest(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, r.Expect.Rest)
	defer cancel()
	began := time.Now()
	if err := r.breaker.Healed(ctx); err != nil {
		r.seen.Left = append(r.seen.Left, history.Remnant{Where: "nodes", Rule: "all nodes are ready after all faults have ended",
			What: err.Error()})
	}
	for {
		left, looked := r.look(context.WithoutCancel(ctx))
		if len(left) == 0 {
			r.Say("the cluster is idle after %v", time.Since(began).Round(100*time.Millisecond))
			r.seen.Looked = looked
			return
		}
		if ctx.Err() != nil {
			r.Say("leftovers remain after %v", time.Since(began).Round(time.Second))
			r.seen.Left, r.seen.Looked = append(r.seen.Left, left...), looked
			return
		}
		sleep(ctx, 500*time.Millisecond)
	}
}

// inspectTimeout bounds one full inspection.
const inspectTimeout = 10 * time.Second

// look returns the leftovers, and the number of rules and metrics checked.
func (r *runner) look(ctx context.Context) (left []history.Remnant, looked int) {
	ctx, cancel := context.WithTimeout(ctx, inspectTimeout)
	defer cancel()
	rules := append(invariants.Always(), invariants.AtRest()...)
	broken, err := invariants.CheckStore(ctx, r.system.Store(), rules)
	if err != nil {
		broken = []string{"the database can be read: " + err.Error()}
	}
	for _, b := range broken {
		left = append(left, remnant("database", b))
	}
	looked = len(rules)
	for _, node := range r.nodes() {
		text, err := r.system.Get(ctx, node, "/metrics")
		if err != nil {
			left = append(left, history.Remnant{Where: node, Rule: "it answers", What: err.Error()})
			continue
		}
		m, err := invariants.ReadMetrics(text)
		if err != nil {
			left = append(left, history.Remnant{Where: node, Rule: "its metrics can be read", What: err.Error()})
			continue
		}
		for _, b := range invariants.CheckIdle(m) {
			left = append(left, history.Remnant{Where: node, Rule: "it holds nothing", What: b})
		}
		looked++
	}
	return left, looked
}
