package callflow

import (
	"context"
	"sync/atomic"
	"testing"

	"github.com/conclave-voice/conclave/callflow/custody"
)

// A caller whose callee still rings cannot move. It takes no place in a batch, and need not wait for a later one.
func TestSheddingGoesOnToCallsThatCanMove(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	var offers atomic.Int64
	f.site.offer.Store(new(func(context.Context) error {
		offers.Add(1)
		return custody.ErrNotReached
	}))
	shed := func(limit, want int) {
		t.Helper()
		done := make(chan int, 1)
		f.nodes["a"].engine.Members.Shed(limit, func(offered int) { done <- offered })
		if counted, made := receive(f, done, "the end of the batch"), int(offers.Swap(0)); counted != want || made != want {
			t.Fatalf("a batch of %d has counted %d offers and made %d, want %d", limit, counted, made, want)
		}
	}
	caller, bob, waiting, callee := f.line(""), f.line("bob"), f.line("ann"), f.line("cat")
	caller.calls(bob)
	caller.talksTo(bob)
	answered := waiting.rings(callee)
	shed(1, 1)
	shed(1, 1)
	shed(1, 0)
	callee.lift()
	f.must(receive(f, answered, "the answer"))
	waiting.talksTo(callee)
	shed(2, 2)
	caller.hangUp(f.ctx)
	waiting.hangsUpOn(callee)
}
