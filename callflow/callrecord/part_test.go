package callrecord

import (
	"testing"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// The bridge starts a new recording if a party's user changes while the other party still wants one.
func TestWithdrawnPermissionKeepsThePartyAndDropsItsReasons(t *testing.T) {
	recorded := roster.RecordRequest{User: "ann", Always: true, Queue: true, Pressed: 2, Silent: true, Retention: 30}
	delegated := recorded
	delegated.Delegated = true
	for _, c := range []struct {
		name, transport, user  string
		beyond, reported, want roster.RecordRequest
	}{
		{name: "phone", transport: "UDP", user: "ann", reported: recorded, want: roster.RecordRequest{User: "ann"}},
		{name: "phone that never had the permission", transport: "UDP"},
		{name: "hairpin", transport: signaling.Internal, beyond: recorded, reported: recorded, want: roster.RecordRequest{User: "ann"}},
		{name: "hairpin whose other bridge records", transport: signaling.Internal, beyond: delegated, reported: delegated,
			want: roster.RecordRequest{User: "ann", Delegated: true}},
		{name: "hairpin to a service", transport: signaling.Internal, beyond: barred, reported: barred, want: barred},
		{name: "hairpin that never had the permission", transport: signaling.Internal, beyond: recorded},
	} {
		t.Run(c.name, func(t *testing.T) {
			leg := new(call.Node).NewCall(store.Call{Transport: c.transport})
			p := &part{call: leg, userKey: c.user, reported: c.reported, state: Saved{RecordBeyond: &c.beyond}}
			if got := p.withdrawnRequest(); got != c.want {
				t.Errorf("the request is %+v, want %+v", got, c.want)
			}
		})
	}
}
