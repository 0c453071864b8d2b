package outbound

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/store"
)

func TestAnAgentWaitsWhileItsCallerFailsOver(t *testing.T) {
	for name, c := range map[string]struct {
		callerBack, hangup, takes time.Duration
		joins                     bool
	}{
		"a slow failover":    {callerBack: 8 * time.Second, hangup: time.Hour, takes: 8 * time.Second, joins: true},
		"the agent hangs up": {callerBack: 8 * time.Second, hangup: 6 * time.Second, takes: 6 * time.Second},
		"the caller is lost": {callerBack: time.Hour, hangup: time.Hour, takes: call.PartitionGrace + call.StallGrace},
	} {
		synctest.Test(t, func(t *testing.T) {
			began, clock := time.Now(), clockwork.NewRealClock()
			node := call.NewNode(call.Config{Clock: clock, Logger: hclog.NewNullLogger()})
			node.Activity = activity.NewBoard(store.Place{Site: "a", Node: "a-2"}, clock)
			node.Activity.Set(activity.Dialog{Call: "queued", Party: activity.Party{Customer: "acme", Name: "queue"}})
			d := New(node, Config{Ringers: failedOverQueue{callerBack: began.Add(c.callerBack)}})

			waits := func() bool { return time.Since(began) < c.hangup }
			_, err := d.sendAnswer(store.Place{Site: "a", Node: "a-1"}, Ringing{Waiting: "queued"}, Rung{Answered: true}, waits)
			if took := time.Since(began); errors.Is(err, errOrphaned) != c.joins || (took-c.takes).Abs() > reportPause {
				t.Errorf("%s: %v after %v", name, err, took)
			}
		})
	}
}

// failedOverQueue has lost its fork, and grants a claim once the caller is back.
type failedOverQueue struct {
	Ringers
	callerBack time.Time
}

func (q failedOverQueue) Rung(_ context.Context, _ store.Place, r Rung) (bool, error) {
	return r.Claim != nil && !time.Now().Before(q.callerBack), nil
}
