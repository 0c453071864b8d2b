package callflow

import (
	"context"
	"encoding/json"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// The answer waits for one checkpoint, but not for a site that never commits it, and not at all without a leader.
func TestTheAnswerWaitsBrieflyForItsCheckpoint(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	var waits atomic.Int32
	p.site.commit.Store(new(func(ctx context.Context, _ store.CallID) {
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
	p.site.commit.Store(new(func(_ context.Context, id store.CallID) {
		if p.keptRow(id).Direction != call.Outbound {
			freeze()
			<-ctx.Done()
		}
	}))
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

// keptRow returns the record in a call's checkpoint, or the zero value.
func (p *pair) keptRow(id store.CallID) store.Call {
	cp, err := call.ReadCheckpoint(p.states()[id])
	if err != nil {
		return store.Call{}
	}
	return cp.Call
}

// The site commits only the checkpoints that a node waits for. Once the caller is answered, they suffice for both calls to fail over.
func TestACalleeFailsOverOnceItsCallerIsAnswered(t *testing.T) {
	testenv.Long(t)
	for _, focus := range []string{"a", "b"} {
		t.Run("focus "+focus, func(t *testing.T) {
			t.Parallel()
			p, caller, callee := forwarding(t, nil, false)
			p.focus.Store(&store.Place{Site: "here", Node: focus})
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			answered := caller.earlyCall(ctx, accountNumber)
			p.ringingCheckpoints(2)
			caller.hears(425, true)
			var first sync.Map
			p.site.commit.Store(new(func(_ context.Context, id store.CallID) {
				if !p.keptRow(id).AnsweredAt.IsZero() {
					first.LoadOrStore(id, p.states()[id])
				}
			}))
			callee.lift()
			p.must(<-answered)
			committed := p.states()
			for id := range committed {
				state, found := first.Load(id)
				if !found && p.keptRow(id).Direction != "" {
					t.Fatalf("the caller is answered before the site has the answer of the call %q", p.keptRow(id).Direction)
				}
				if found {
					committed[id] = state.([]byte)
				}
			}
			p.takeThese(ctx, "c", committed)
			for id := range committed {
				p.nodes["a"].engine.Lost(id, false)
			}
			p.eventually("both calls have joined at their next node", func() bool {
				joined := 0
				for _, state := range p.states() {
					var k checkpoint
					p.must(json.Unmarshal(state, &k))
					if k.Call.Node.Node == "c" && k.ParticipantState.Connected {
						joined++
					}
				}
				return joined == 2
			})
			caller.hears(tone.Caller(1), true)
			callee.hears(tone.Caller(0), true)
			caller.hangUp(ctx)
			<-callee.ended
			p.nothingLeft()
		})
	}
}

// The site has a callee's answer but not its join. The old node, which is the focus, has not yet learned of the takeover.
func TestACalleeFailsOverFromBeforeItsJoin(t *testing.T) {
	t.Parallel()
	p, caller, callee := forwarding(t, nil, false)
	p.focus.Store(&store.Place{Site: "here", Node: "a"})
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	answered := caller.earlyCall(ctx, accountNumber)
	p.ringingCheckpoints(2)
	var id store.CallID
	var beforeJoin atomic.Pointer[[]byte]
	p.site.mu.Lock()
	p.site.kept = func(state []byte) {
		cp, err := call.ReadCheckpoint(state)
		if err == nil && cp.Call.Direction != "" && !cp.Call.AnsweredAt.IsZero() && beforeJoin.Load() == nil {
			id = cp.Call.ID
			beforeJoin.Store(&state)
		}
	}
	p.site.mu.Unlock()
	callee.lift()
	p.must(<-answered)
	caller.hears(tone.Caller(1), true)
	var k checkpoint
	if p.must(json.Unmarshal(*beforeJoin.Load(), &k)); k.ParticipantState.Connected {
		t.Fatal("the callee has joined in its first answered checkpoint")
	}
	p.takeThese(ctx, "c", map[store.CallID][]byte{id: *beforeJoin.Load()})
	p.eventually("the callee has joined at its next node", func() bool {
		var k checkpoint
		return json.Unmarshal(p.states()[id], &k) == nil && k.Call.Node.Node == "c" && k.ParticipantState.Connected
	})
	p.nodes["a"].engine.Lost(id, false)
	caller.hears(tone.Caller(1), true)
	callee.hears(tone.Caller(0), true)
	caller.hangUp(ctx)
	<-callee.ended
	p.nothingLeft()
}
