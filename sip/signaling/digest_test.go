package signaling

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/icholy/digest"
)

var trunkLogin = Credentials{Username: "c1234", Password: "secret"}

func challengeWith(nonce string) string {
	return `Digest realm="carrier", qop="auth", nonce="` + nonce + `"`
}

// wantCredentials checks that a header field is right for its request, and has the nonce and count "NONCE/COUNT".
func wantCredentials(t *testing.T, m *message, value, want string) {
	t.Helper()
	got, err := digest.ParseCredentials(value)
	if err != nil {
		t.Fatalf("%s has the credentials %q: %v", m.method, value, err)
	}
	right, err := digest.Digest(&digest.Challenge{Realm: got.Realm, Nonce: got.Nonce, Algorithm: got.Algorithm, QOP: []string{got.QOP}},
		digest.Options{Method: m.method, URI: m.uri, Username: trunkLogin.Username, Password: trunkLogin.Password, Cnonce: got.Cnonce,
			Count: got.Nc, GetBody: func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(m.body)), nil }})
	if err != nil || got.Response != right.Response || fmt.Sprint(got.Nonce, "/", got.Nc) != want {
		t.Errorf("%s has the credentials %s, want valid ones with %s: %v", m.method, value, want, err)
	}
}

// start runs a request of the endpoint while the test plays its peer.
func start(request func() error) <-chan error {
	done := make(chan error, 1)
	go func() { done <- request() }()
	return done
}

func succeeds(t *testing.T, done <-chan error) {
	t.Helper()
	if err := wait(t, done, "the end of the request"); err != nil {
		t.Fatal(err)
	}
}

// following returns the next request of a method, and skips retransmissions of those that it has returned before.
func (p *peer) following(method string) *message {
	p.t.Helper()
	for {
		m := p.expectRequest(method)
		if key := method + m.get("via"); !p.seen[key] {
			if p.seen == nil {
				p.seen = map[string]bool{}
			}
			p.seen[key] = true
			return m
		}
	}
}

// signed is following for a request that must have these credentials.
func (p *peer) signed(method, want string) *message {
	p.t.Helper()
	m := p.following(method)
	wantCredentials(p.t, m, m.get("authorization"), want)
	return m
}

func TestEachRequestOfADialogHasItsOwnCredentials(t *testing.T) {
	e, next := serve(t, Config{}, newAnswering()), serve(t, Config{}, newAnswering())
	p := newPeer(t, address0(e, "udp"))
	var d *Dialog
	reinvite := func() error { _, err := d.Reinvite(t.Context(), []byte(testOffer)); return err }

	done := start(func() (err error) {
		d, _, err = e.Dial(t.Context(), DialRequest{Target: p.uri(";x=y"), Offer: []byte(testOffer), Credentials: &trunkLogin}, newRecorder())
		return err
	})
	p.respond(p.following("INVITE"), 401, "", "WWW-Authenticate: "+challengeWith("a"))
	invite := p.signed("INVITE", "a/1")
	p.respond(invite, 200, testAnswer)
	ack := p.following("ACK")
	for ack.get("cseq") != strings.Replace(invite.get("cseq"), "INVITE", "ACK", 1) { // that of the 401
		ack = p.following("ACK")
	}
	if ack.get("authorization") != invite.get("authorization") {
		t.Errorf("the ACK has the credentials %q, and not those of its INVITE", ack.get("authorization"))
	}
	succeeds(t, done)

	done = start(reinvite)
	p.respond(p.signed("INVITE", "a/2"), 401, "", "WWW-Authenticate: "+challengeWith("b"))
	p.respond(p.signed("INVITE", "b/1"), 401, "", "WWW-Authenticate: "+challengeWith("c")+", stale=true")
	p.respond(p.signed("INVITE", "c/1"), 200, testAnswer, `Authentication-Info: qop=auth, nextnonce="d"`)
	succeeds(t, done)

	done = start(func() error { return d.SendKey(t.Context(), '1') })
	p.respond(p.signed("INFO", "d/1"), 401, "", "WWW-Authenticate: "+challengeWith("d"))
	p.respond(p.signed("INFO", "d/2"), 200, "")
	succeeds(t, done)

	state := d.State()
	d.Abandon()
	d, err := next.Restore(t.Context(), state, newRecorder())
	if err != nil {
		t.Fatal(err)
	}
	done = start(reinvite)
	p.respond(p.following("INVITE"), 401, "", "WWW-Authenticate: "+challengeWith("e"))
	p.respond(p.signed("INVITE", "e/1"), 200, testAnswer)
	succeeds(t, done)

	done = start(func() error { return d.Hangup(t.Context(), Reason{}) })
	p.respond(p.signed("BYE", "e/2"), 200, "")
	succeeds(t, done)
}

func TestSeveralRealmsAreAnswered(t *testing.T) {
	dc, answered := newDigestClient(&trunkLogin), challenged{}
	for _, res := range []*message{
		{status: 407, fields: []field{{"proxy-authenticate", `Digest realm="edge", nonce="p", qop="auth-int"`}}},
		{status: 407, fields: []field{{"proxy-authenticate", `Digest realm="core", nonce="q", qop="other, auth"`}}},
		{status: 401, fields: []field{
			{"www-authenticate", challengeWith("weak")}, {"www-authenticate", challengeWith("strong") + ", algorithm=SHA-256"},
		}},
	} {
		if !dc.retry(res, &answered) {
			t.Fatalf("%v is not answered", res.fields)
		}
	}
	m := &message{method: "INVITE", uri: "sip:1@carrier.test", body: []byte(testOffer)}
	headers := dc.sign(m.method, m.uri, m.body)
	if len(headers) != 3 || headers[1].Name != "Proxy-Authorization" || headers[2].Name != "Authorization" {
		t.Fatal(headers)
	}
	for i, want := range []string{"p/1", "q/1", "strong/1"} {
		wantCredentials(t, m, headers[i].Value, want)
	}
}

func TestChallengesOfOneRequestAreLimited(t *testing.T) {
	for suffix, want := range map[string]int{"": 1, ", stale=true": maxChallenges} {
		dc, answered, got := newDigestClient(&trunkLogin), challenged{}, 0
		for i := range 10 {
			if dc.retry(&message{status: 401, fields: []field{{"www-authenticate", challengeWith(fmt.Sprint(i)) + suffix}}}, &answered) {
				got++
			}
		}
		if got != want {
			t.Errorf("%d challenges with %q are answered, want %d", got, suffix, want)
		}
	}
}
