package mediastats

import (
	"math"
	"testing"

	"github.com/conclave-voice/conclave/store"
)

// The statistics of two parts of a media path or a stay combine.
func TestDirectionsJoin(t *testing.T) {
	good := Direction{Rated: 30, Loss: 0, JitterMs: 1, DelayMs: 40, MOS: 4.4, MeanLoss: 0, MeanMOS: 4.4, WorstMOS: 4.3}
	bad := Direction{Rated: 10, Loss: 0.1, JitterMs: 9, DelayMs: 100, MOS: 3, MeanLoss: 0.04, MeanMOS: 3.6, WorstMOS: 2, Reported: Claims{MOS: 3.1}}
	none := Direction{}
	for _, c := range []struct {
		name      string
		got, want Direction
	}{
		{"after nothing", none.Then(bad), bad},
		{"nothing after", good.Then(none), good},
		{"one after the other", good.Then(bad), Direction{Rated: 40, Loss: 0.1, JitterMs: 9, DelayMs: 100, MOS: 3, MeanLoss: 0.01, MeanMOS: 4.2, WorstMOS: 2, Reported: Claims{MOS: 3.1}}},
		{"no far part", bad.Onward(none), bad},
		{"no near part", none.Onward(good), good},
		{"two parts", bad.Onward(good), Direction{Rated: 30, Loss: 0.1, JitterMs: 9, DelayMs: 140, MOS: 3, MeanLoss: 0.04, MeanMOS: 3.6, WorstMOS: 2, Reported: Claims{MOS: 3.1}}},
	} {
		if c.got != c.want {
			t.Errorf("%s: %+v, want %+v", c.name, c.got, c.want)
		}
	}
	if s := bad.Score(); s != (store.Score{MOS: 360, WorstMOS: 200, Loss: 400}) {
		t.Errorf("%+v", s)
	}
	if s := none.Score(); s != (store.Score{}) {
		t.Errorf("%+v", s)
	}
}

// How many stays had which MOS, by codec and direction.
func TestMOSHistogram(t *testing.T) {
	var h Histogram
	for _, mos := range []float64{4.41, 4.4, 3.7, 1} {
		h.Add(Quality{Codec: "PCMA", Inbound: Direction{Rated: 1, MeanMOS: mos}})
	}
	h.Add(Quality{Codec: "PCMA"})
	all := h.Snapshot()
	g := all[MOSBucket{Codec: "PCMA"}]
	if len(all) != 1 || g.Count != 4 || g.Below[1.5] != 1 || g.Below[3.6] != 1 || g.Below[3.8] != 2 || g.Below[4.4] != 3 || g.Below[4.5] != 4 || math.Abs(g.Sum-13.51) > 1e-9 {
		t.Errorf("%+v", all)
	}
}
