package signaling

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gobwas/ws"
	"github.com/gobwas/ws/wsutil"

	"github.com/conclave-voice/conclave/testenv/selfsigned"
)

func certificate(t *testing.T) *tls.Certificate {
	t.Helper()
	cert, key := filepath.Join(t.TempDir(), "crt"), filepath.Join(t.TempDir(), "key")
	selfsigned.Write(t, cert, key, time.Now().Add(time.Hour))
	pair, err := tls.LoadX509KeyPair(cert, key)
	if err != nil {
		t.Fatal(err)
	}
	return &pair
}

// withTLS is an endpoint that shows a certificate, and believes some.
func withTLS(t *testing.T, h Handler, own *tls.Certificate, believed ...*x509.Certificate) *Endpoint {
	return serve(t, Config{Listen: []ListenAddr{{"udp", "127.0.0.1:0"}, {"tcp", "127.0.0.1:0"}, {"tls", "127.0.0.1:0"}},
		TLS: &TLS{Server: &tls.Config{GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return own, nil }},
			Authorities: func() []*x509.Certificate { return believed }}}, h)
}

func newTLSPeer(t *testing.T, e *Endpoint, own *tls.Certificate) *peer {
	t.Helper()
	conn, err := tls.Dial("tcp", address0(e, "tls").String(), &tls.Config{InsecureSkipVerify: true,
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return own, nil }})
	if err != nil {
		t.Fatal(err)
	}
	return tcpPeerOn(t, conn)
}

// Each peer is let in, and only a carrier is certified.
func TestWhoIsCertified(t *testing.T) {
	carrier, seen := certificate(t), make(chan bool, 1)
	e := withTLS(t, handlerFunc(func(_ context.Context, in *Invite) {
		seen <- in.Certified()
		_ = in.Reject(Rejection{Status: 486})
	}), certificate(t), carrier.Leaf)
	for own, want := range map[*tls.Certificate]bool{carrier: true, certificate(t): false, {}: false} {
		p := newTLSPeer(t, e, own)
		p.ask("INVITE", testOffer)
		p.expect("INVITE", 486)
		if got := wait(t, seen, "the INVITE"); got != want {
			t.Errorf("certified: %v, want %v", got, want)
		}
	}
}

// Requests of a call by TLS go by its connection, and never in clear, whatever the Contact says.
func TestCallsStayEncrypted(t *testing.T) {
	a := newAnswering()
	e := withTLS(t, a, certificate(t))
	p := newTLSPeer(t, e, &tls.Certificate{})
	if contact := p.call().get("contact"); !strings.Contains(contact, address0(e, "tls").String()+";transport=tls") {
		t.Errorf("our Contact is %s", contact)
	}
	d := wait(t, a.dialogs, "the call")
	asked := make(chan error, 1)
	go func() { asked <- d.Alive(t.Context()) }()
	p.respond(p.expectRequest("OPTIONS"), 200, "")
	if err := wait(t, asked, "the answer"); err != nil {
		t.Error(err)
	}
	p.wire.(*tcpWire).conn.Close()
	eventually(t, "the connection is gone", func() bool { return e.Stats().Connections == 0 })
	if err := d.Alive(t.Context()); !errors.Is(err, ErrTransport) {
		t.Errorf("without the connection: %v", err)
	}
	if _, err := withTLS(t, a, certificate(t)).Restore(t.Context(), d.State(), newRecorder()); !errors.Is(err, ErrTransport) {
		t.Errorf("at another node: %v", err)
	}
}

func TestCalledPartiesProveWhoTheyAre(t *testing.T) {
	theirs := certificate(t)
	r := DialRequest{Target: "sips:bob@" + address0(withTLS(t, newAnswering(), theirs), "tls").String(), Offer: []byte(testOffer)}
	var unknown x509.UnknownAuthorityError
	if _, _, err := withTLS(t, newAnswering(), certificate(t)).Dial(t.Context(), r, newRecorder()); !errors.As(err, &unknown) {
		t.Errorf("a stranger is called: %v", err)
	}
	d, _, err := withTLS(t, newAnswering(), certificate(t), theirs.Leaf).Dial(t.Context(), r, newRecorder())
	if err != nil || !d.Flow().Encrypted() {
		t.Fatal(err)
	}
	if err := d.Hangup(t.Context(), Reason{}); err != nil {
		t.Error(err)
	}
}

// wsWire is a browser's end.
type wsWire struct{ conn net.Conn }

func (w wsWire) write(b []byte) { _ = wsutil.WriteClientText(w.conn, b) }
func (w wsWire) addr() string   { return "df7jal23ls0d.invalid" }
func (wsWire) network() string  { return "WS" }
func (w wsWire) read() ([]byte, error) {
	_ = w.conn.SetReadDeadline(time.Now().Add(testTimeout))
	return wsutil.ReadServerText(w.conn)
}

func TestWebSocket(t *testing.T) {
	a := newAnswering()
	e := serve(t, Config{Limits: Limits{MaxWebSockets: 1}}, a)
	web := httptest.NewServer(e)
	defer web.Close()
	dial := func(protocols ...string) (net.Conn, error) {
		conn, _, _, err := ws.Dialer{Protocols: protocols}.Dial(t.Context(), "ws"+strings.TrimPrefix(web.URL, "http"))
		return conn, err
	}
	if _, err := dial("chat"); !errors.Is(err, ws.StatusError(http.StatusBadRequest)) {
		t.Errorf("another protocol: %v", err)
	}
	conn, err := dial("chat", "sip")
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	p := &peer{t: t, wire: wsWire{conn}, callID: "web", tag: "page"}
	p.send("\r\n\r\n")
	if pong, err := p.wire.read(); string(pong) != "\r\n" {
		t.Errorf("a ping gets %q, %v", pong, err)
	}
	if _, err := dial("sip"); !errors.Is(err, ws.StatusError(http.StatusServiceUnavailable)) {
		t.Errorf("one too many: %v", err)
	}
	p.call()
	d := wait(t, a.dialogs, "the call")

	// A message in two frames, with a ping between them, and without a length.
	p.cseq++
	text := strings.Replace(p.request("OPTIONS", "", p.cseq, ""), "Content-Length: 0\r\n", "", 1)
	for _, f := range []ws.Frame{ws.NewFrame(ws.OpText, false, []byte(text[:30])), ws.NewPingFrame([]byte("?")), ws.NewFrame(ws.OpContinuation, true, []byte(text[30:]))} {
		if err := ws.WriteFrame(conn, ws.MaskFrame(f)); err != nil {
			t.Fatal(err)
		}
	}
	p.expect("OPTIONS", 200)

	told := make(chan error, 1)
	go func() { told <- d.Inform(t.Context(), "text/plain", []byte("hello")) }()
	p.respond(p.expectRequest("INFO"), 200, "")
	if err := wait(t, told, "the answer"); err != nil {
		t.Error(err)
	}
	p.send(strings.Repeat("x", maxMessage+1))
	eventually(t, "a message that is too large ends the connection", func() bool { return e.Stats().Connections == 0 })
}

func TestATelURIKeepsItsContext(t *testing.T) {
	for _, c := range []struct{ uri, party, contact string }{
		{"tel:30-12345678;npdi;Phone-Context=+49", "30-12345678;Phone-Context=+49", "30-12345678;Phone-Context=+49"},
		{"tel:+493012345678;phone-context=+49", "+493012345678", "+493012345678"},
		{"tel:0301234560;phone-context=ims.example", "0301234560", "0301234560;phone-context=ims.example"},
	} {
		a, err := parseAddress("<" + c.uri + ">")
		if party, contact := a.party().User, contactOf(a).User; err != nil || party != c.party || contact != c.contact {
			t.Errorf("%s has the party %q and the contact %q, want %q and %q: %v", c.uri, party, contact, c.party, c.contact, err)
		}
	}
}

func TestAnyNameFitsAURI(t *testing.T) {
	for name, want := range map[string]string{"+4989123;ext=1": "+4989123;ext=1", "Zoë (browser)": "Zo%C3%AB%20(browser)", "a%20b": "a%20b", `5% <"@">`: "5%25%20%3C%22%40%22%3E"} {
		if a, err := parseAddress(partyAddr(Party{User: name, Host: "example.com"})); err != nil || a.uri.User != want {
			t.Errorf("%q becomes %q, %v", name, a.uri.User, err)
		}
	}
}
