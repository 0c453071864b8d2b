package call

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// writeLog is a Custody that only notes the states that it is to keep.
type writeLog struct {
	Custody
	kept []string
}

func (w *writeLog) Keep(_ store.CallID, state []byte) { w.kept = append(w.kept, string(state)) }

// A node may fail at any moment after its INVITE, so no state waits for a timer.
func TestRingingIsReplicatedAtOnce(t *testing.T) {
	writes := &writeLog{}
	n := &Node{Config: Config{Replication: Replication{Custody: writes}}}
	var rang, answeredAtOnce ringingCheckpoint
	rang.set(n, "call", []byte("trying"))
	rang.set(n, "call", []byte("ringing"))
	if !rang.stop() || answeredAtOnce.stop() {
		t.Error("stop does not tell which call was replicated")
	}
	rang.set(n, "call", []byte("after the answer"))
	if want := []string{"trying", "ringing"}; !slices.Equal(writes.kept, want) {
		t.Errorf("the writes are %q, want %q", writes.kept, want)
	}
}

func TestALampGoesDarkWhenAnUnansweredInviteIsCancelled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCall(store.Call{ID: "1", Direction: Outbound})
		c.Party.Customer, c.Party.User = "acme", "ann"
		var request signaling.DialRequest
		c.ShowCallee(&request)
		ctx, cancel := context.WithCancel(t.Context())
		silent := func(_ context.Context, r signaling.DialRequest, _ signaling.DialogHandler) (*signaling.Dialog, []byte, error) {
			r.Pending(signaling.PendingInvite{})
			before := len(c.Node.Activity.Of(c.Party.user()))
			cancel()
			synctest.Wait()
			if before != 1 || len(c.Node.Activity.Of(c.Party.user())) != 0 {
				t.Errorf("the user had %d calls, and has %v", before, c.Node.Activity.Of(c.Party.user()))
			}
			return nil, nil, ctx.Err()
		}
		if _, _, err := c.Failover.ringing.dials(silent)(ctx, request, nil); err == nil {
			t.Error("the call was not dialled")
		}
	})
}
