package e2e

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
	"github.com/conclave-voice/conclave/testenv/wiretap"
)

// Callers at three nodes hear one another. Each node mixes its own, and gets the voices of the others only while they speak. So they
// are more than any two of the nodes take.
func TestCallersOfThreeNodes(t *testing.T) {
	t.Parallel()
	node.Several(t) // to build it takes none of the test's time
	ctx := within(t, 180*time.Second)
	tap := wiretap.Start(t)
	k := startClusterWith(t, ctx, flags{"--max-participants", "2", "--forward-media", "direct"}, []string{"a1", "a2"}, []string{"b1"}) // the latter is of earlier releases
	phones := []*baresip.Phone{k.call(0, "b1"), k.call(1, "a1"), k.call(2, "a2"), k.call(3, "b1"), k.call(4, "a1")}
	from, to := k.nodes["a1"].RTP()
	rate := func() float64 { // of packets that come to a1
		began, before := time.Now(), tap.Arrived(from, to)
		heard, err := phones[1].Heard()
		must(t, err)
		await(t, ctx, "more is heard", func() (time.Duration, bool) {
			now, err := phones[1].Heard()
			must(t, err)
			return now.Duration(), now.Duration() > heard.Duration()+2*time.Second
		})
		return float64(tap.Arrived(from, to)-before) / time.Since(began).Seconds()
	}
	k.allHearAnew(phones)
	loadWords(t).hears(ctx, k.call(5, "b1"), prompt.NodeFull)
	if n := rate(); n < 150 {
		t.Errorf("five speak, and %.0f packets come in a second", n)
	}
	for _, n := range []int{0, 2, 3} {
		must(t, phones[n].SendDigits(ctx, "*6"))
		must(t, phones[1].HearsNone(ctx, time.Second, tone.Caller(n)))
	}
	if n := rate(); n > 130 { // 100 of its own callers, and some signs of life
		t.Errorf("only its own callers speak, and %.0f packets come in a second", n)
	}
	must(t, phones[0].Hears(ctx, tone.Caller(1), time.Second))
	for _, at := range []string{"a1", "a2", "b1"} {
		must(t, k.nodes[at].AwaitMetric(ctx, "conclave_forwarded_calls_relayed", nil, func(v float64) bool { return v == 0 }))
	}
	for _, p := range phones {
		must(t, p.Hangup(ctx))
	}
}

// allHearAnew waits until all have heard all others for a second that begins now.
func (c *cluster) allHearAnew(phones []*baresip.Phone) {
	c.Helper()
	for _, p := range phones {
		before, err := p.Heard()
		must(c.T, err)
		await(c.T, c.ctx, p.Name()+" has heard more", func() (time.Duration, bool) {
			now, err := p.Heard()
			must(c.T, err)
			return now.Duration(), now.Duration() > before.Duration()+1100*time.Millisecond
		})
	}
	for i, p := range phones {
		for j := range phones {
			if j != i {
				must(c.T, p.Hears(c.ctx, tone.Caller(j), time.Second))
			}
		}
	}
}
