package signaling

import (
	"fmt"
	"strings"
	"testing"
)

// Each REFER of a dialog has its own subscription, which the first final status ends (RFC 3515 sections 2.4.4 to 2.4.7).
func TestReferSubscriptions(t *testing.T) {
	r := &referred{&watched{newAnswering(), make(chan *Subscription, 1)}, make(chan Contact, 1)}
	p := newPeer(t, address0(serve(t, Config{}, r), "udp"))
	p.call()
	d := wait(t, r.dialogs, "the dialog")
	refer := func(headers ...string) (*message, Contact) {
		t.Helper()
		p.ask("REFER", "", append(headers, "Refer-To: <sip:cat@example.com>")...)
		return p.expect("REFER", 202), wait(t, r.wishes, "the REFER")
	}
	notified := func(to Contact, status int, id, state string) {
		t.Helper()
		told := make(chan error, 1)
		go func() { told <- to.NotifyStatus(t.Context(), status) }()
		m := p.expectRequest("NOTIFY")
		if m.get("event") != "refer;id="+id || !strings.HasPrefix(m.get("subscription-state"), state) ||
			!strings.HasPrefix(string(m.body), fmt.Sprint("SIP/2.0 ", status, " ")) {
			t.Errorf("%s, %s: %s; want %d for id %s", m.get("event"), m.get("subscription-state"), m.body, status, id)
		}
		p.respond(m, 200, "")
		if err := wait(t, told, "the response"); err != nil {
			t.Error(err)
		}
	}
	_, first := refer()
	firstID := fmt.Sprint(p.cseq)
	_, second := refer("Refer-Sub: true")
	secondID := fmt.Sprint(p.cseq)

	accepted, silent := refer("Refer-Sub: false", "Require: norefersub")
	if accepted.get("refer-sub") != "false" || silent.EventID() != "" {
		t.Errorf("Refer-Sub is %q, and the id %q", accepted.get("refer-sub"), silent.EventID())
	}
	if err := silent.NotifyStatus(t.Context(), 200); err != nil { // a NOTIFY would come before the next one
		t.Error(err)
	}
	notified(first, 100, firstID, "active;expires=")
	notified(second, 491, secondID, "terminated")
	notified(d.RestoreRefer(first.EventID()), 486, firstID, "terminated")
	p.bye()
}
