package callflow

import (
	"context"
	"slices"
	"testing"

	"github.com/conclave-voice/conclave/callflow/custody"
	"github.com/conclave-voice/conclave/store"
)

// The trace says why a call has moved, and only a failure or a stop makes an incident. The metric counts every move.
func TestWhyACallHasMoved(t *testing.T) {
	t.Parallel()
	shed := func(o *ownedCall) { o.must(o.call.InTurn(func() error { o.call.Failover.Shed(); return nil })) }
	for detail, c := range map[string]struct {
		begin     func(*ownedCall)
		incidents int
	}{
		"from node a, which was overloaded": {shed, 0},
		"from node a, which was draining":   {func(o *ownedCall) { o.call.Node.Handovers.Drain(true) }, 0},
		"from node a, which was stopping":   {func(o *ownedCall) { o.call.Node.Handovers.Stop() }, 1},
		"from node a": {func(o *ownedCall) { // a failover right after an offer that has failed
			o.site.offer.Store(new(func(context.Context) error { return custody.ErrNotOffered }))
			shed(o)
			o.take(o.Context(), "b")
		}, 1},
	} {
		t.Run(detail, func(t *testing.T) {
			t.Parallel()
			o := newOwnedCall(t)
			o.site.offer.Store(new(func(ctx context.Context) error { o.take(ctx, "b"); return nil }))
			c.begin(o)
			outcomes := &o.nodes["b"].engine.Node.Outcomes
			o.eventually("node b has it", func() bool { return outcomes.Totals().Moved == 1 })
			if got := outcomes.Incidents(); len(got) != c.incidents || len(got) == 1 && got[0].Moved != 1 {
				t.Errorf("the incidents are %+v, want %d", got, c.incidents)
			}
			o.release("b")
			o.eventually("the trace has the reason", func() bool {
				_, steps, _ := o.store.Call(t.Context(), store.Scope{}, o.copied.Call.ID)
				return slices.ContainsFunc(steps, func(s store.CallStep) bool { return s.Step == "take-over" && s.Detail == detail })
			})
		})
	}
}
