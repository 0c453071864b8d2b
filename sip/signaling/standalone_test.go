package signaling

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"
)

// Any response to OPTIONS counts as success, except one that reports a failure of the peer.
func TestProbe(t *testing.T) {
	e := serve(t, Config{}, newAnswering())
	p := newPeer(t, address0(e, "udp"))
	for status, works := range map[int]bool{200: true, 405: true, 404: true, 503: false} {
		result := make(chan error, 1)
		go func() { result <- e.Probe(t.Context(), "sip:"+p.wire.addr()) }()
		p.respond(p.expectRequest("OPTIONS"), status, "")
		if err := wait(t, result, "the answer"); works != (err == nil) {
			t.Errorf("after %d: %v", status, err)
		}
	}
}

// A registration answers the challenge, uses the expiry granted for its own Contact, and is renewed and ended under the same Call-ID.
func TestRegistration(t *testing.T) {
	e := serve(t, Config{}, newAnswering())
	p := newPeer(t, address0(e, "udp"))
	r := e.Registration(DialRequest{Target: "sip:" + p.wire.addr() + ";transport=udp",
		Credentials: &Credentials{Username: "c1234", Password: "secret"}})
	type renewed struct {
		holds time.Duration
		err   error
	}
	renew := func(do func(context.Context) (time.Duration, error)) <-chan renewed {
		result := make(chan renewed, 1)
		go func() {
			holds, err := do(t.Context())
			result <- renewed{holds, err}
		}()
		return result
	}
	result := renew(r.Renew)
	first := p.expectRequest("REGISTER")
	p.respond(first, 401, "", `WWW-Authenticate: Digest realm="carrier", nonce="n1", algorithm=MD5, qop="auth"`)
	second := p.expectRequest("REGISTER")
	contact := second.get("contact")
	if !strings.Contains(second.get("authorization"), `username="c1234"`) || !strings.Contains(contact, "<sip:c1234@") || second.get("call-id") != first.get("call-id") ||
		!strings.HasPrefix(second.get("to"), "<sip:c1234@") || strings.Contains(second.uri, "c1234") {
		t.Errorf("%+v", second.fields)
	}
	p.respond(second, 200, "", "Contact: <sip:c1234@192.0.2.9>;expires=77, "+contact+";expires=90", "Expires: 600")
	if got := wait(t, result, "the registration"); got.err != nil || got.holds != 90*time.Second {
		t.Errorf("%+v", got)
	}
	result = renew(func(ctx context.Context) (time.Duration, error) { return 0, r.End(ctx) })
	last := p.expectRequest("REGISTER")
	if last.get("expires") != "0" || last.get("call-id") != first.get("call-id") {
		t.Errorf("%+v", last.fields)
	}
	p.respond(last, 200, "")
	if got := wait(t, result, "the end"); got.err != nil {
		t.Error(got.err)
	}
	result = renew(r.Renew)
	p.respond(p.expectRequest("REGISTER"), 403, "")
	var refused *StatusError
	if got := wait(t, result, "the refusal"); !errors.As(got.err, &refused) || refused.Status != 403 {
		t.Errorf("%+v", got)
	}
}

// A registrar or a NAT may rewrite our Contact, so that the 200 lists a binding that we do not recognize.
func TestRegistrationLastsNoLongerThanGranted(t *testing.T) {
	e := serve(t, Config{}, newAnswering())
	p := newPeer(t, address0(e, "udp"))
	r := e.Registration(DialRequest{Target: "sip:" + p.wire.addr(), Credentials: &trunkLogin})
	const rewritten, other = "Contact: <sip:c1234@192.0.2.7>", "Contact: <sip:c1234@192.0.2.8>"
	for _, c := range []struct {
		headers []string
		want    time.Duration
	}{
		{[]string{rewritten + ";expires=120"}, 120 * time.Second},
		{[]string{rewritten + ";expires=12", "Expires: 600"}, 12 * time.Second},
		{[]string{rewritten, "Expires: 90"}, 90 * time.Second},
		{[]string{other + ";expires=3000", rewritten + ";expires=120"}, 120 * time.Second},
		{[]string{other + ";expires=0", rewritten + ";expires=120"}, 120 * time.Second},
		{[]string{other + ";expires=2", rewritten + ";expires=120"}, shortestGuess},
		{[]string{"Expires: 90"}, 90 * time.Second},
		{nil, registerTime},
	} {
		var holds time.Duration
		done := start(func() (err error) { holds, err = r.Renew(t.Context()); return err })
		p.respond(p.following("REGISTER"), 200, "", c.headers...)
		succeeds(t, done)
		if holds != c.want {
			t.Errorf("with %q it holds for %v, want %v", c.headers, holds, c.want)
		}
	}
}

func TestRegistrationObeysMinExpires(t *testing.T) {
	e := serve(t, Config{}, newAnswering())
	p := newPeer(t, address0(e, "udp"))
	r := e.Registration(DialRequest{Target: "sip:" + p.wire.addr(), Credentials: &trunkLogin})
	var holds time.Duration
	renew := func() (err error) { holds, err = r.Renew(t.Context()); return err }
	asks := func(seconds string) *message {
		t.Helper()
		m := p.following("REGISTER")
		if m.get("expires") != seconds {
			t.Errorf("it asks for %s s, want %s", m.get("expires"), seconds)
		}
		return m
	}
	done := start(renew)
	p.respond(asks("600"), 423, "", "Min-Expires: 3600")
	p.respond(asks("3600"), 200, "")
	succeeds(t, done)
	if holds != time.Hour {
		t.Errorf("it holds for %v", holds)
	}
	for _, useless := range []string{"Min-Expires: 3600", "Min-Expires: soon"} {
		done = start(renew)
		p.respond(asks("3600"), 423, "", useless)
		if refused, _ := errors.AsType[*StatusError](wait(t, done, "the refusal")); refused == nil || refused.Status != 423 {
			t.Errorf("after %s: %v", useless, refused)
		}
	}
}

func TestRenewalsCountTheNonce(t *testing.T) {
	e := serve(t, Config{}, newAnswering())
	p := newPeer(t, address0(e, "udp"))
	r := e.Registration(DialRequest{Target: "sip:" + p.wire.addr(), Credentials: &trunkLogin})
	for i, want := range []string{"a/1", "a/2", "a/3"} {
		done := start(func() error { _, err := r.Renew(t.Context()); return err })
		if i == 0 {
			p.respond(p.following("REGISTER"), 401, "", "WWW-Authenticate: "+challengeWith("a"))
		}
		p.respond(p.signed("REGISTER", want), 200, "")
		succeeds(t, done)
	}
}
