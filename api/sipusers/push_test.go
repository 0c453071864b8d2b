package sipusers

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/store"
)

func TestPushTokensWithoutAGatewayAreHiddenToo(t *testing.T) {
	if v := phoneView(store.SIPUser{}, registrar.Binding{URI: "sip:a@b;pn-prid=secret;transport=tls"}); v.Contact != "sip:a@b;transport=tls" {
		t.Error(v.Contact)
	}
}

func TestPushLeavesNoMissedCall(t *testing.T) {
	desk := store.Call{Direction: call.Outbound, From: "ann", To: "bob", StartedAt: time.Unix(100, 0)}
	asleep, woken := desk, desk
	asleep.SIPCallID, woken.SIPCallID, woken.StartedAt, woken.AnsweredAt = "1", "1", time.Unix(108, 0), time.Unix(110, 0)
	if got := callsOf(store.SIPUser{Username: "bob"}, []store.Call{woken, desk, asleep}); len(got) != 1 || got[0].AnsweredAt.IsZero() {
		t.Errorf("%+v", got)
	}
}
