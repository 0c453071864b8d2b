package sites

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/endpoint"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// Only the callers reach alpha. Ann's phone keeps its fence, and Eve's ignores the CSeq. Then alpha dies, and nobody else can tell.
func TestStandbyLearnsFromEndpointsThatASiteHasDied(t *testing.T) {
	testenv.Long(t)
	const moved = "failover_calls_moved_total"
	w := newWorldOf(t, node.Several(t), lab.Spec{StandbySites: true, Public: true}, 1, 1)
	phone, err := w.Endpoint(w.ctx, lab.Public, endpoint.UDP)
	w.must(err)
	ann, eve, ben := participant{tone: int(tone.Caller(1))}, participant{tone: int(tone.Caller(2))}, w.call("beta-1")
	for _, p := range []*participant{&ann, &eve} {
		p.Call, err = phone.Call(w.ctx, caller.Dial{
			To: w.process("alpha-1").At(lab.SIPPort), Number: number, Keys: code + "#", Tone: p.tone, IgnoresCSeq: p == &eve,
		})
		w.must(err)
		w.stays++
	}
	w.hear(ann, eve, ben)
	w.awaitCopy(2)
	w.cut("alpha", "beta")
	w.cut("alpha", "db")
	w.until("Eve's call has moved", func() bool { return w.sumAt("beta", moved) == 1 })
	w.until("Eve gets one stream of 50 packets a second", func() bool {
		began, before := time.Now(), eve.Timeline().Packets
		w.pass(2 * time.Second)
		return float64(eve.Timeline().Packets-before) < 60*time.Since(began).Seconds()
	})
	w.pass(20 * time.Second) // longer than one renewal holds
	w.deaf([]participant{eve}, []participant{ann})
	if w.sumAt("beta", moved) != 1 {
		t.Error("the standby site has passed the fence of a site that lives")
	}
	w.killSite("alpha")
	died := time.Now()
	w.until("Ann's call has moved", func() bool { return w.sumAt("beta", moved) == 2 })
	t.Logf("the fenced call has moved %v after its site's death", time.Since(died).Round(time.Second))
	w.heard([]participant{ann}, ben)
	w.heal("alpha", "beta")
	w.heal("alpha", "db")
	w.hangUp(ann, eve, ben)
	w.restartSite("alpha")
	w.over()
}
