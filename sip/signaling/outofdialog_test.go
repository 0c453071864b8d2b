package signaling

import (
	"bytes"
	"compress/zlib"
	"context"
	"errors"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/gobwas/ws"
)

// reading accepts bodies of up to 100 bytes, and reports them.
type reading struct {
	Handler
	bodies chan Body
}

func (h reading) ServeRequest(_ context.Context, r Request) Response {
	body, refused := r.Body(100)
	if refused != nil {
		return *refused
	}
	h.bodies <- body
	return Response{Status: 202}
}

func deflated(text string) string {
	var b bytes.Buffer
	w := zlib.NewWriter(&b)
	_, _ = w.Write([]byte(text))
	_ = w.Close()
	return b.String()
}

func TestBodyOfARequestOutsideADialog(t *testing.T) {
	h := reading{bodies: make(chan Body, 1)}
	e := serve(t, Config{}, h)
	for _, c := range []struct {
		body, encoding string
		status         int
	}{
		{"hello", "identity", 202},
		{deflated("hello"), "deflate", 202},
		{"hello", "deflate", 400},
		{"hello", "br", 415},
		{strings.Repeat("a", 101), "identity", 413},
		{deflated(strings.Repeat("a", 50_000)), "deflate", 413},
	} {
		p := newPeer(t, address0(e, "udp"))
		p.ask("MESSAGE", c.body, "Content-Type: Text/Plain; charset=UTF-8; x=y", "Content-Encoding: "+c.encoding)
		p.expect("MESSAGE", c.status)
		if c.status != 202 {
			continue
		}
		if b := wait(t, h.bodies, "the request"); b.ContentType() != "text/plain;charset=UTF-8" || string(b.Data) != "hello" {
			t.Errorf("with %s the body is %+v", c.encoding, b)
		}
	}
	p := newPeer(t, address0(e, "udp"))
	p.ask("OPTIONS", "")
	if res := p.expect("OPTIONS", 200); !res.hasToken("allow", "MESSAGE") || !res.hasToken("allow", "PUBLISH") {
		t.Errorf("OPTIONS gets Allow: %s", res.get("allow"))
	}
}

func TestRetransmittedMessageIsServedOnce(t *testing.T) {
	h := reading{bodies: make(chan Body, 2)}
	p := newPeer(t, address0(serve(t, Config{Limits: Limits{SourceBurst: 100}}, h), "udp")) // the source is not trusted
	request := p.request("MESSAGE", "", 1, "hello", "Content-Type: text/plain")
	for range 2 {
		p.send(request)
		p.expect("MESSAGE", 202)
	}
	if len(h.bodies) != 1 {
		t.Errorf("it was served %d times", len(h.bodies))
	}
}

func TestRequestsFollowTheFlowOfARegistration(t *testing.T) {
	g := granting{asked: make(chan *Register, 1)}
	e := serve(t, Config{}, g)
	web := httptest.NewServer(e)
	defer web.Close()
	conn, _, _, err := ws.Dialer{Protocols: []string{"sip"}}.Dial(t.Context(), "ws"+strings.TrimPrefix(web.URL, "http"))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	browser := &peer{t: t, wire: wsWire{conn}, callID: "web", tag: "page"}
	for p, status := range map[*peer]int{newPeer(t, address0(e, "udp")): 200, newTCPPeer(t, e): 415, browser: 200} {
		p.register(false, "Contact: <sip:bob@127.0.0.1:9>")
		p.expect("REGISTER", 200)
		r, sent := wait(t, g.asked, "the registration"), make(chan error, 1)
		if r.Domain != "example.com" {
			t.Errorf("the domain is %q", r.Domain)
		}
		go func() {
			to := DialRequest{Target: r.Contacts[0].URI, Flow: new(r.Flow())}
			sent <- e.Send(t.Context(), "MESSAGE", to, NewBody("text/plain", []byte("hello")))
		}()
		m := p.expectRequest("MESSAGE")
		if string(m.body) != "hello" || m.get("content-type") != "text/plain" || m.has("contact") {
			t.Errorf("the phone gets %v %q", m.fields, m.body)
		}
		p.respond(m, status, "")
		err := wait(t, sent, "the response")
		if refused, is := errors.AsType[*StatusError](err); status == 200 && err != nil || status != 200 && (!is || refused.Status != status) {
			t.Errorf("the response %d gives %v", status, err)
		}
	}
}

// Run waits for every request, so one that began after the others were ended would delay it by 64*T1.
func TestNoRequestStartsOnceTransactionsHaveStopped(t *testing.T) {
	e := serve(t, Config{}, newAnswering())
	silent := newPeer(t, address0(e, "udp"))
	e.clients.stop()
	err := e.Send(t.Context(), "MESSAGE", DialRequest{Target: "sip:bob@" + silent.wire.addr()}, NewBody("text/plain", []byte("hello")))
	if !errors.Is(err, errStopped) {
		t.Errorf("the request ends with %v", err)
	}
}
