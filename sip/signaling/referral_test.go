package signaling

import (
	"context"
	"net/netip"
	"strings"
	"testing"
)

// transferee takes REFERs, and has credentials for the peer.
type transferee struct {
	*recorder
	referred chan Contact
}

func (h transferee) Refer(to Contact) int { h.referred <- to; return 202 }

func (transferee) Credentials(_ netip.AddrPort, user string) *Credentials {
	return &Credentials{user, "secret"}
}

func callTransferee(t *testing.T) (*peer, *Dialog, transferee) {
	h, dialogs := transferee{newRecorder(), make(chan Contact, 1)}, make(chan *Dialog, 1)
	e := serve(t, Config{}, handlerFunc(func(ctx context.Context, in *Invite) {
		d, _, _ := in.Accept(ctx, []byte(testAnswer), h)
		dialogs <- d
	}))
	p := newPeer(t, address0(e, "udp"))
	p.call()
	return p, wait(t, dialogs, "the dialog"), h
}

// RFC 3515 section 2.4.4.
func TestReferSubscriptionIsRefreshedAndEnded(t *testing.T) {
	p, _, h := callTransferee(t)
	p.ask("REFER", "", "Refer-To: <sip:carol@example.com>")
	p.expect("REFER", 202)
	to := wait(t, h.referred, "the REFER")
	go func() { _ = to.NotifyStatus(context.Background(), 180) }()
	p.respond(p.following("NOTIFY"), 200, "")
	for _, c := range []struct{ expires, state string }{{"60", "active;expires=60"}, {"0", "terminated;reason=timeout"}} {
		p.ask("SUBSCRIBE", "", "Event: refer;id="+to.EventID(), "Expires: "+c.expires)
		if ok := p.expect("SUBSCRIBE", 200); ok.get("expires") != c.expires {
			t.Errorf("it lasts %s s", ok.get("expires"))
		}
		m := p.following("NOTIFY")
		p.respond(m, 200, "")
		if m.get("subscription-state") != c.state || !strings.HasPrefix(string(m.body), "SIP/2.0 180") {
			t.Errorf("NOTIFY with %v and %q", m.fields, m.body)
		}
	}
	if err := to.NotifyStatus(t.Context(), 200); err != nil { // a NOTIFY would get no response
		t.Error(err)
	}
	p.ask("SUBSCRIBE", "", "Event: refer;id="+to.EventID())
	p.expect("SUBSCRIBE", 403)
}

func TestByeOfAnInboundCallIsAuthenticated(t *testing.T) {
	p, d, _ := callTransferee(t)
	done := make(chan error, 1)
	go func() { done <- d.Hangup(context.Background(), Reason{}) }()
	p.respond(p.following("BYE"), 401, "", `WWW-Authenticate: Digest realm="trunk", nonce="1"`)
	again := p.following("BYE")
	p.respond(again, 200, "")
	if !strings.Contains(again.get("authorization"), `username="bob"`) || wait(t, done, "the BYE") != nil {
		t.Errorf("the second BYE has %v", again.fields)
	}
}
