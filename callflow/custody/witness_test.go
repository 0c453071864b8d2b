package custody

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/cluster/certs"
)

func TestTheLatestWitnessCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lost, began := NodeRun{"a", 1}, time.Now()
		silences := map[string]time.Duration{"early": 9 * time.Second, "late": 7 * time.Second, "restarted": 0}
		var asked atomic.Int32
		w := Witnesses{Clock: clockwork.NewRealClock(),
			Others: func() []certs.Identity {
				return []certs.Identity{{Node: "early"}, {Node: "late"}, {Node: "restarted"}, {Node: "frozen"}}
			},
			Ask: func(ctx context.Context, node certs.Identity, run NodeRun) time.Duration {
				asked.Add(1)
				if node.Node == "frozen" || run != lost {
					<-ctx.Done()
					return 0
				}
				return silences[node.Node]
			}}
		for range 3 {
			if heard := w.LastHeard(lost); !heard.Equal(began.Add(-7 * time.Second)) {
				t.Errorf("it was heard %v before", began.Sub(heard))
			}
		}
		if asked.Load() != 4 || time.Since(began) != witnessTimeout {
			t.Errorf("%d questions have taken %v", asked.Load(), time.Since(began))
		}
		if heard := w.LastHeard(NodeRun{"a", 2}); !heard.IsZero() {
			t.Errorf("an unknown run was heard at %v", heard)
		}
	})
}
