package signaling

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/icholy/digest"
)

// A cancelled Dial does not wait for a silent callee. A late answer gets an ACK and a BYE.
func TestNobodyWaitsForASilentCallee(t *testing.T) {
	e := serve(t, Config{}, newAnswering())
	p := newPeer(t, address0(e, "udp"))
	for _, late := range []struct {
		name   string
		answer func(invite *message)
	}{
		{"200", func(invite *message) {
			p.respond(invite, 200, testAnswer)
			p.expectRequest("ACK")
			p.respond(p.expectRequest("BYE"), 200, "")
		}},
		{"180", func(invite *message) {
			p.respond(invite, 180, "")
			p.respond(p.expectRequest("CANCEL"), 200, "")
			p.respond(invite, 487, "")
			p.expectRequest("ACK")
		}},
	} {
		t.Run(late.name, func(t *testing.T) {
			ctx, giveUp := context.WithCancel(t.Context())
			done := make(chan error, 1)
			go func() {
				_, _, err := e.Dial(ctx, DialRequest{Target: p.uri(""), Offer: []byte(testOffer)}, newRecorder())
				done <- err
			}()
			invite := p.expectRequest("INVITE")
			giveUp()
			if err := wait(t, done, "the end"); !errors.Is(err, context.Canceled) {
				t.Errorf("Dial: %v", err)
			}
			late.answer(invite)
		})
	}
	eventually(t, "no dialog is left", func() bool { return e.Stats().Dialogs == 0 })
}

// The mirror sees a call as it was on the wire, with both addresses.
func TestMirror(t *testing.T) {
	var mu sync.Mutex
	var seen []string
	e := serve(t, Config{Mirror: func(network string, from, to netip.AddrPort, raw []byte) {
		mu.Lock()
		defer mu.Unlock()
		first, _, _ := strings.Cut(string(raw), "\r\n")
		if words := strings.Fields(first); words[0] == "SIP/2.0" {
			first = words[1]
		} else {
			first = words[0]
		}
		seen = append(seen, network+" "+from.String()+" > "+to.String()+" "+first)
	}}, newAnswering())
	p := newPeer(t, address0(e, "udp"))
	p.call()
	p.bye()
	here, there := address0(e, "udp").String(), p.wire.addr()
	in, out := "UDP "+there+" > "+here+" ", "UDP "+here+" > "+there+" "
	want := strings.Join([]string{in + "INVITE", out + "100", out + "200", in + "ACK", in + "BYE", out + "200"}, "\n")
	eventually(t, "the whole call", func() bool {
		mu.Lock()
		defer mu.Unlock()
		return strings.Join(seen, "\n") == want
	})
}

func TestDialRefusals(t *testing.T) {
	e := serve(t, Config{SessionExpires: 100 * time.Second}, newAnswering())
	p := newPeer(t, address0(e, "udp"))
	type result struct {
		d   *Dialog
		err error
	}
	dial := func(c *Credentials) chan result {
		done := make(chan result, 1)
		go func() {
			d, _, err := e.Dial(context.Background(), DialRequest{
				Target: p.uri(";x=y"), From: Party{User: "conf", Host: "example.com", Display: `a "b"`},
				Offer: []byte(testOffer), Credentials: c,
			}, newRecorder())
			done <- result{d, err}
		}()
		return done
	}
	t.Run("302", func(t *testing.T) {
		done := dial(nil)
		p.respond(p.expectRequest("INVITE"), 302, "", "Contact: <sip:x@192.0.2.1>, <sip:y@192.0.2.2>")
		p.expectRequest("ACK")
		var moved *StatusError
		if r := wait(t, done, "the end"); !errors.As(r.err, &moved) || len(moved.Contacts) != 2 {
			t.Errorf("Dial: %v", r.err)
		}
	})
	for _, c := range []struct {
		status    int
		asks, ans string
		algorithm string
	}{{401, "WWW-Authenticate", "authorization", "SHA-256"}, {407, "Proxy-Authenticate", "proxy-authorization", "MD5"}} {
		t.Run(fmt.Sprint(c.status), func(t *testing.T) {
			done := dial(&Credentials{"user", "secret"})
			first := p.expectRequest("INVITE")
			challenge := fmt.Sprintf(`Digest realm="r", nonce="n", qop="auth", algorithm=%s`, c.algorithm)
			p.respond(first, c.status, "", c.asks+": "+challenge)
			p.expectRequest("ACK")
			second := p.expectRequest("INVITE")
			cred, err := digest.ParseCredentials(second.get(c.ans))
			if err != nil {
				t.Fatal(err)
			}
			ch, _ := digest.ParseChallenge(challenge)
			want, err := digest.Digest(ch, digest.Options{Method: "INVITE", URI: cred.URI, Username: "user", Password: "secret", Cnonce: cred.Cnonce, Count: cred.Nc})
			if err != nil || want.Response != cred.Response || cred.URI != second.uri {
				t.Errorf("credentials %v, want %v: %v", cred, want, err)
			}
			// The same challenge again: the password is wrong.
			p.respond(second, c.status, "", c.asks+": "+challenge)
			p.expectRequest("ACK")
			var refused *StatusError
			if r := wait(t, done, "the end"); !errors.As(r.err, &refused) || refused.Status != c.status {
				t.Errorf("Dial: %v", r.err)
			}
		})
	}
	t.Run("422", func(t *testing.T) {
		done := dial(nil)
		first := p.expectRequest("INVITE")
		if got := first.get("session-expires"); got != "100" {
			t.Errorf("Session-Expires is %s", got)
		}
		p.respond(first, 422, "", "Min-SE: 500")
		p.expectRequest("ACK")
		second := p.expectRequest("INVITE")
		if got := second.get("session-expires"); got != "500" || second.get("min-se") != "500" {
			t.Errorf("Session-Expires is %s, Min-SE %s", got, second.get("min-se"))
		}
		p.respond(second, 486, "")
		p.expectRequest("ACK")
		wait(t, done, "the end")
	})
	t.Run("fork", func(t *testing.T) {
		done := dial(nil)
		invite := p.expectRequest("INVITE")
		p.respond(invite, 200, testAnswer)
		p.expectRequest("ACK")
		r := wait(t, done, "the answer")
		if r.err != nil {
			t.Fatal(r.err)
		}
		other := *p
		other.tag = "another"
		other.respond(invite, 200, testAnswer)
		bye := p.expectRequest("BYE")
		if tagOf(bye.get("to")) != "another" {
			t.Errorf("BYE to %s", bye.get("to"))
		}
		p.respond(bye, 200, "")
		s := r.d.State()
		if !s.Initiator || s.RemoteTag != p.tag || s.CallID != invite.get("call-id") || !strings.Contains(s.LocalContact, address0(e, "udp").String()) {
			t.Errorf("state: %+v", s)
		}
		go func() { _ = r.d.Hangup(context.Background(), Reason{}) }()
		p.respond(p.expectRequest("BYE"), 200, "")
	})
	t.Run("nobody", func(t *testing.T) {
		closed := newPeer(t, address0(e, "udp"))
		target := closed.uri(";transport=tcp")
		_, _, err := e.Dial(context.Background(), DialRequest{Target: target, Offer: []byte(testOffer)}, newRecorder())
		if !errors.Is(err, ErrTransport) {
			t.Errorf("Dial: %v", err)
		}
		_, _, err = e.Dial(context.Background(), DialRequest{Target: "sip:x@192.0.2.1;transport=ws"}, newRecorder())
		if err == nil {
			t.Error("Dial by an unknown transport")
		}
	})
	if n := e.Stats().Dialogs; n != 0 {
		t.Errorf("%d dialogs are left", n)
	}
}
