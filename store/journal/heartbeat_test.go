package journal

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
)

func TestTheLastHeartbeatOutlivesItsRun(t *testing.T) {
	t.Parallel()
	r := &retentive{}
	r.retain(newWorld(t))
	r.must(r.journal.StartRun(t.Context(), store.NodeRun{Place: store.Place{Node: "n"}, Incarnation: 1, StartedAt: t0}))
	for i, delivered := range []bool{true, false} {
		beat := t0.Add(time.Duration(i+1) * time.Minute)
		r.must(r.journal.Heartbeat(t.Context(), "n", 1, beat))
		if delivered {
			r.watermarked()
		}
		r.stop()
		r.open()
		if got := r.journal.LastHeartbeat(1); !got.Equal(beat) || !r.journal.LastHeartbeat(2).IsZero() {
			t.Errorf("delivered: %v; the last heartbeat is %v, want %v", delivered, got, beat)
		}
	}
}
