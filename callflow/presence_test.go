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
		return sent[signaling.Outcome{Method: "OPTIONS", Status: 200}] > 0 && sent[signaling.Outcome{Method: "OPTIONS", Status: 481}] > 0
	})
	p.eventually("one is left", func() bool { return len(p.xdrs()) == 1 && node.engine.Calls() == 1 })
	if x := p.xdrs()[0]; x.Caller != "caller1" || x.Cause != store.CauseMediaTimeout || x.Duration != 0 {
		t.Errorf("%+v", x)
	}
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
