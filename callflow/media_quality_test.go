package callflow

import (
	"testing"

	"github.com/conclave-voice/conclave/callflow/call/mediastats"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// Of a caller whose conference is at another node, both directions are known while it talks, and in the record: also if it is
// relayed there.
func TestQualityOfForwardedCall(t *testing.T) {
	for name, start := range map[string]func(testing.TB, money.Amount, ...nodeSetting) *pair{"": newPair, mediastats.Relayed: newOldPair} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			k := newTalk(start(t, 100*money.Unit), nil, 0)
			caller := k.leg("a").participant
			live := func(node string) (mediastats.Quality, bool) {
				q, known := k.nodes[node].engine.Members.Qualities(k.ctx, []store.ParticipantID{caller, "nobody"})[caller]
				return q, known
			}
			k.eventually("both directions are rated", func() bool {
				q, known := live("a")
				return known && q.Media == name && q.Codec != "" && q.Inbound.Known() && q.Outbound.Known() && q.Inbound.MOS >= 1 && q.Inbound.DelayMs > 0
			})
			if q, known := live("b"); known != k.old || known && (!q.Inbound.Known() || q.Media != "") {
				t.Errorf("at the focus: %+v", q)
			}
			x := k.leave()
			q := k.quality(x)
			if x.Inbound.MOS < 100 || x.Inbound.WorstMOS > x.Inbound.MOS || x.Outbound.MOS < 100 || !q.Inbound.Known() || q.Media != name {
				t.Errorf("%+v, %+v: %s", x.Inbound, x.Outbound, x.Quality)
			}
			if g := k.nodes["a"].engine.Node.MOS.Snapshot(); len(g) != 2 {
				t.Errorf("%+v", g)
			}
		})
	}
}
