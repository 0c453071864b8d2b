package coherence

import (
	"context"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/cluster/certs"
)

func TestAStalledNodeIsAwaitedInFullOnce(t *testing.T) {
	o, stalled, now := overdue{until: map[certs.Identity]time.Time{}}, certs.Identity{Node: "a3"}, time.Unix(0, 0)
	ask := func(node certs.Identity, want time.Duration, err error) {
		t.Helper()
		asked := now
		if got := o.timeout(node, now); got != want {
			t.Fatalf("%s is awaited for %v, want %v", node.Node, got, want)
		}
		now = now.Add(want)
		o.note(node, asked, now, err)
	}
	ask(stalled, collectTimeout, context.DeadlineExceeded)
	ask(certs.Identity{Node: "a2"}, collectTimeout, nil)
	ask(stalled, overdueTimeout, context.DeadlineExceeded)
	now = now.Add(overdueTime - collectTimeout)
	ask(stalled, collectTimeout, context.DeadlineExceeded)
	ask(stalled, overdueTimeout, nil)
	ask(stalled, collectTimeout, nil)
}
