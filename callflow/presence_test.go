package callflow

import (
	"context"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// Callers on hold without RTP or RTCP are probed. One that no longer knows the call is released, and pays only until it was last heard.
func TestSilentCallersAreProbed(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	node := p.nodes["b"]
	silent := func(n int) *handset {
		h := p.handset(n, 0)
		h.call(ctx, n, "b")
		k := &talk{pair: p, ctx: ctx, remote: h}
		k.toggles(testCode+"#", func(ctx context.Context) error { return p.seats(ctx, "b", n+1) })
		h.renegotiate(ctx, "PCMU", offeranswer.SendOnly)
		h.set(func() { h.gone = true })
		return h
	}
	silent(0)
	lost := silent(1)
	lost.dialog.Abandon()
	for _, c := range node.engine.Node.Calls.Matching(callinfo.Filter{}) { // both have been silent for long
		p.must(c.Leg.Media().Apply(c.Leg.Media().Agreed(), node.media.Now()-2*mediaTimeout))
	}
	p.eventually("one knows the call, and one does not", func() bool {
		sent := node.sip.Stats().Sent
		return sent[signaling.Outcome{Method: "UPDATE", Status: 200}] > 0 && sent[signaling.Outcome{Method: "UPDATE", Status: 481}] > 0
	})
	p.eventually("one is left", func() bool { return len(p.xdrs()) == 1 && node.engine.Calls() == 1 })
	if x := p.xdrs()[0]; x.Caller != "caller1" || x.Cause != store.CauseMediaTimeout || x.Duration != 0 {
		t.Errorf("%+v", x)
	}
}

// dies makes a handset stop its media and forget its call, without a BYE.
func (h *handset) dies() {
	h.set(func() { h.gone = true })
	h.dialog.Abandon()
	<-h.ended
}

// outlastMute stops the RTP and RTCP of some handsets without any signal, for longer than the media timeout.
func (p *pair) outlastMute(node string, handsets ...*handset) {
	p.Helper()
	for _, h := range handsets {
		h.set(func() { h.gone = true })
	}
	began := time.Now()
	p.eventually("the handsets are audited beyond the media timeout", func() bool {
		audits := p.nodes[node].sip.Stats().Sent[signaling.Outcome{Method: "UPDATE", Status: 200}]
		return int(audits) >= 2*len(handsets) && time.Since(began) > mediaTimeout+2*time.Second
	})
	for _, h := range handsets {
		if len(h.ended) > 0 {
			p.Fatalf("a muted handset is released, and should keep its call: %+v", <-h.ended)
		}
		h.set(func() { h.gone = false })
	}
}

func TestAMuteThatStopsRTPKeepsTheCall(t *testing.T) {
	t.Parallel()
	t.Run("two parties", func(t *testing.T) {
		t.Parallel()
		p := newPair(t, 100*money.Unit)
		first, second := p.connecting(t.Context(), "a")
		second.lift()
		first.hears(tone.Caller(1), true)
		p.outlastMute("a", first, second)
		first.hearsAnew(tone.Caller(1))
		second.hearsAnew(tone.Caller(0))
	})
	t.Run("a room, after a failover", func(t *testing.T) {
		t.Parallel()
		p := newPair(t, 100*money.Unit)
		h := p.handset(0, 0)
		h.call(t.Context(), 0, "a")
		h.sendKeys(testCode + "#")
		p.eventually("it is in", func() bool { k, ok := p.kept(); return ok && k.Stay != nil })
		p.nodes["a"].engine.Lost(p.take(t.Context(), "b"), true)
		p.outlastMute("b", h)
		hungUp := time.Now()
		h.hangUp(t.Context())
		if x := p.onlyRecord(); x.Cause != store.CauseHangup || x.EndedAt.Before(hungUp.Add(-time.Second)) {
			t.Errorf("the record ends at %v (%s), want the hangup at %v", x.EndedAt, x.Cause, hungUp)
		}
	})
	t.Run("a caller whom its node relays", func(t *testing.T) {
		t.Parallel()
		k := newTalk(newOldPair(t, 100*money.Unit), nil, 0)
		k.outlastMute("a", k.remote)
		k.bothHear()
		k.leave()
	})
}

// seats waits until a node has so many callers in conferences.
func (p *pair) seats(ctx context.Context, node string, n int) error {
	for tick := time.NewTicker(10 * time.Millisecond); p.in(node) != n; {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return nil
}
