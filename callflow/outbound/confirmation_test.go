package outbound

import (
	"testing"

	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// goneCaller is a conference.Waiter whose call has ended.
type goneCaller struct {
	cause       store.Q850
	unreachable bool
}

func (c goneCaller) HangupCause() store.Q850 { return c.cause }
func (c goneCaller) Unreachable() bool       { return c.unreachable }

func TestAMobileIsFreeIfAFailureEndsItsRingingCall(t *testing.T) {
	for name, tc := range map[string]struct {
		caller   goneCaller
		accepted bool
		want     ending.Charge
	}{
		"the caller cancels":                 {want: ending.Rated},
		"the caller names a node's cause":    {caller: goneCaller{cause: store.Q850(signaling.NodeLost.Cause)}, want: ending.Rated},
		"the caller cannot reach its node":   {caller: goneCaller{unreachable: true}, want: ending.Free},
		"the user has accepted the call too": {caller: goneCaller{unreachable: true}, accepted: true, want: ending.Rated},
	} {
		k := confirmation{attempt: &attempt{in: &Invitation{Reason: CancelReason(tc.caller, nil)}}, state: SavedMobile{Accepted: tc.accepted}}
		var e ending.Evidence
		k.intercept(call.Ending{Evidence: &e})
		if got := ending.Decide(e); got.Charge != tc.want {
			t.Errorf("%s: the verdict is %+v, want the charge %d", name, got, tc.want)
		}
	}
}
