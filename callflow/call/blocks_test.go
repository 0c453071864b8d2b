package call

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/store"
)

// oldReplica has one blocked account.
type oldReplica time.Duration

func (r oldReplica) AccountsEndingCalls(ctx context.Context) ([]store.AccountID, error) {
	store.NoteAge(ctx, time.Duration(r))
	return []store.AccountID{"blocked"}, nil
}

func TestABlockSparesCallsThatAreNewerThanTheReplica(t *testing.T) {
	for age, ends := range map[time.Duration]bool{0: true, time.Second: true, time.Hour: false} {
		synctest.Test(t, func(t *testing.T) {
			c := newTestCall(store.Call{ID: "1"})
			c.live.Store(&callinfo.Call{Account: "blocked", Direction: Outbound, Status: callinfo.Ringing, StartedAt: c.Now().Add(-time.Minute)})
			c.Node.Calls.adopt(c)
			blocks := &Blocks{Catalogue: oldReplica(age)}
			blocks.Poll(c.Node)
			synctest.Wait()
			if c.Cancelled.IsSet() != ends {
				t.Errorf("by a replica of age %v, the call has ended: %v", age, !ends)
			}
		})
	}
}
