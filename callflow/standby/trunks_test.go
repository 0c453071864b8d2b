package standby

import (
	"context"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

func TestSilenceIsARefusalOnlyDuringACall(t *testing.T) {
	for _, c := range []struct {
		response        error
		active, refuses bool
	}{
		{nil, true, false},
		{&signaling.StatusError{Status: 405}, true, false},
		{&signaling.StatusError{Status: 403}, false, true},
		{context.DeadlineExceeded, true, true},
		{context.DeadlineExceeded, false, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			config := &Config{Node: new(call.Node), Clock: clockwork.NewRealClock()}
			config.Probe = func(context.Context, signaling.NextHop) error { return c.response }
			config.Node.Replication.Scout = func(context.Context, signaling.NextHop) string { return "" }
			var s call.Snapshot
			s.Dialog.Network, s.Dialog.Peer = "UDP", netip.MustParseAddrPort("192.0.2.1:5060")
			checkpoint, err := call.EncodeCheckpoint(s)
			if err != nil {
				t.Fatal(err)
			}
			var all trunks
			all.note("call", checkpoint, time.Now())
			ctx, cancel := context.WithTimeout(t.Context(), trunkInterval)
			defer cancel()
			all.run(ctx, config, func(store.CallID) bool { return c.active })
			if got := all.refusing(); (got != nil) != c.refuses {
				t.Errorf("%+v: refusing are %v", c, got)
			}
		})
	}
}
