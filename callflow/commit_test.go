package callflow

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv"
)

// The answer waits for one checkpoint, but not for a site that never commits it, and not at all without a leader.
func TestTheAnswerWaitsBrieflyForItsCheckpoint(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	var waits atomic.Int32
	p.site.commit.Store(new(func(ctx context.Context) {
		if k, ok := p.kept(); !ok || k.Call.AnsweredAt.IsZero() || k.Dialog.LocalTag == "" {
			t.Errorf("the answer waits for the checkpoint %+v", k)
		}
		<-ctx.Done()
		waits.Add(1)
	}))
	for n, leaderless := range []bool{false, true} {
		p.unled.Store(leaderless)
		h := p.handset(n, 0)
		h.call(t.Context(), n, "a")
		if got := waits.Load(); got != 1 {
			t.Errorf("%d waits before answer %d", got, n+1)
		}
		h.hangUp(t.Context())
		p.nothingLeft()
	}
}

// A node fails between the checkpoint of an answer and its 200. The caller does not ring on.
func TestAnAnswerThatWasNeverSentIsRejected(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	p, caller, callee := forwarding(t, nil, false)
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	frozen := make(chan struct{})
	freeze := sync.OnceFunc(func() { close(frozen) })
	p.site.commit.Store(new(func(context.Context) { freeze(); <-ctx.Done() }))
	result := caller.earlyCall(ctx, accountNumber)
	<-callee.rang
	p.lastHeard.Store(new(time.Now()))
	callee.lift()
	select {
	case <-frozen:
	case err := <-result:
		t.Fatal("the answer has not waited for its checkpoint: ", err)
	}
	p.takeAll(ctx, "c")
	p.isRefused(result, 503, 0)
}
