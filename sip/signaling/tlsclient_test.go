package signaling

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"net"
	"net/url"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/conclave-voice/conclave/testenv/selfsigned"
)

func TestNamesInCertificates(t *testing.T) {
	uri := func(text string) []*url.URL {
		u, err := url.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		return []*url.URL{u}
	}
	dns, subject := []string{"SIP.example.net"}, pkix.Name{CommonName: "sip.example.net"}
	wildcard := x509.Certificate{DNSNames: []string{"*.example.net"}}
	for name, c := range map[string]struct {
		certificate           x509.Certificate
		host                  string
		wildcards, commonName bool
		refusal               string
	}{
		"a DNS name":               {certificate: x509.Certificate{DNSNames: dns}},
		"a SIP URI":                {certificate: x509.Certificate{URIs: uri("sip:sip.example.net")}},
		"a SIP URI hides the DNS":  {certificate: x509.Certificate{URIs: uri("sip:example.org"), DNSNames: dns}, refusal: "example.org"},
		"a user is no domain":      {certificate: x509.Certificate{URIs: uri("sip:eve@sip.example.net")}, refusal: "not for"},
		"the parent domain":        {certificate: x509.Certificate{DNSNames: []string{"example.net"}}, refusal: "not for"},
		"a wildcard":               {certificate: wildcard, refusal: "--tls-wildcard"},
		"an allowed wildcard":      {certificate: wildcard, wildcards: true},
		"a wildcard is one label":  {certificate: wildcard, wildcards: true, host: "a.b.example.net", refusal: "not for"},
		"an address":               {certificate: x509.Certificate{IPAddresses: []net.IP{net.IPv4(192, 0, 2, 1)}}, host: "192.0.2.1"},
		"a common name":            {certificate: x509.Certificate{Subject: subject}, refusal: "not for"},
		"under the carrier's CA":   {certificate: x509.Certificate{Subject: subject}, commonName: true},
		"but not beside DNS names": {certificate: x509.Certificate{Subject: subject, DNSNames: []string{"a"}}, commonName: true, refusal: "not for"},
	} {
		if c.host == "" {
			c.host = "sip.example.net"
		}
		err := checkName(&c.certificate, c.host, c.wildcards, c.commonName)
		if (err == nil) != (c.refusal == "") || err != nil && !strings.Contains(err.Error(), c.refusal) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func certificateFor(t *testing.T, name string) *tls.Certificate {
	t.Helper()
	cert, key := filepath.Join(t.TempDir(), "crt"), filepath.Join(t.TempDir(), "key")
	selfsigned.WriteFor(t, cert, key, time.Now().Add(time.Hour), name)
	pair, err := tls.LoadX509KeyPair(cert, key)
	if err != nil {
		t.Fatal(err)
	}
	return &pair
}

// trusting is an endpoint without a TLS address, which trusts the certificate that ca has at the time.
func trusting(t *testing.T, ca *atomic.Pointer[x509.Certificate], own ...*tls.Certificate) *Endpoint {
	return serve(t, Config{TLS: &TLS{
		Client: func() []*tls.Certificate { return own },
		Trust: func(context.Context, string) (ServerTrust, error) {
			return ServerTrust{Authorities: []*x509.Certificate{ca.Load()}}, nil
		},
	}}, newAnswering())
}

// secureCarrier returns a request to an endpoint whose certificate has a domain and no address, and that certificate.
func secureCarrier(t *testing.T) (DialRequest, *atomic.Pointer[x509.Certificate]) {
	theirs, ca := certificateFor(t, "carrier.example"), new(atomic.Pointer[x509.Certificate])
	ca.Store(theirs.Leaf)
	at := address0(withTLS(t, newAnswering(), theirs), "tls")
	return DialRequest{Target: "sips:bob@" + at.String(), TLSName: "Carrier.example", Offer: []byte(testOffer)}, ca
}

func TestConnectionsAreReusedOnlyWhileTrusted(t *testing.T) {
	r, ca := secureCarrier(t)
	e := trusting(t, ca)
	for range 2 {
		if _, _, err := e.Dial(t.Context(), r, newRecorder()); err != nil || e.Stats().Connections != 1 {
			t.Fatalf("%d connections, %v", e.Stats().Connections, err)
		}
	}
	other := r
	other.TLSName = "other.example"
	if _, _, err := e.Dial(t.Context(), other, newRecorder()); err == nil || !strings.Contains(err.Error(), "not for other.example") {
		t.Errorf("another name at the same address: %v", err)
	}
	ca.Store(certificateFor(t, "carrier.example").Leaf)
	if _, _, err := e.Dial(t.Context(), r, newRecorder()); !errors.As(err, &x509.UnknownAuthorityError{}) {
		t.Errorf("after a change of the CA: %v", err)
	}
}

// In TLS 1.3 the server's refusal comes after the handshake, so it races with the request.
func TestMissingClientCertificateIsNamed(t *testing.T) {
	theirs, ca := certificateFor(t, "carrier.example"), new(atomic.Pointer[x509.Certificate])
	ca.Store(theirs.Leaf)
	l, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: []tls.Certificate{*theirs}, ClientAuth: tls.RequireAnyClientCert})
	if err != nil {
		t.Fatal(err)
	}
	var server sync.WaitGroup
	defer server.Wait()
	defer l.Close()
	server.Go(func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			_ = c.(*tls.Conn).Handshake() // it fails
			c.Close()
		}
	})
	for _, refusedFirst := range []bool{false, true} {
		e := trusting(t, ca)
		to := hop{network: "TLS", host: "carrier.example"}
		c, err := e.transport.dialTCP(t.Context(), to, l.Addr().(*net.TCPAddr).AddrPort())
		if err != nil {
			t.Fatal(err)
		}
		for refusedFirst && !c.closed.Load() {
			runtime.Gosched()
		}
		req := sip.NewRequest(sip.OPTIONS, sip.Uri{Scheme: "sips", Host: to.host})
		req.SetTransport(to.network)
		req.AppendHeader(&sip.ViaHeader{Params: sip.HeaderParams{{K: "branch", V: sip.GenerateBranch()}}})
		req.AppendHeader(&sip.CSeqHeader{SeqNo: 1, MethodName: sip.OPTIONS})
		if _, err = e.clients.exchange(t.Context(), req, c); err == nil || !strings.Contains(err.Error(), "asks for a client certificate") {
			t.Errorf("refused before the request: %v; the error: %v", refusedFirst, err)
		}
	}
}

// The callee's Contact is an address that its certificate lacks.
func TestPlacedCallsStayVerified(t *testing.T) {
	r, ca := secureCarrier(t)
	e := trusting(t, ca)
	d, _, err := e.Dial(t.Context(), r, newRecorder())
	if err != nil {
		t.Fatal(err)
	}
	if contact := d.State().LocalContact; !strings.HasPrefix(contact, "<sips:") {
		t.Errorf("our Contact is %s", contact)
	}
	clear, err := e.transport.datagramsTo(d.State().Peer)
	if err != nil || d.admits(clear) {
		t.Errorf("the dialog takes requests by UDP, or %v", err)
	}
	e.transport.connections.closeAll()
	if err := d.Alive(t.Context()); err != nil || !d.Flow().Encrypted() {
		t.Errorf("after the connection has closed: %v", err)
	}
	restored, err := trusting(t, ca).Restore(t.Context(), d.State(), newRecorder())
	if err == nil {
		_, err = restored.Reinvite(t.Context(), []byte(testOffer))
	}
	if err != nil || !restored.Flow().Encrypted() {
		t.Fatalf("at another node: %v", err)
	}
	ca.Store(certificateFor(t, "carrier.example").Leaf)
	if _, err := trusting(t, ca).Restore(t.Context(), d.State(), newRecorder()); !errors.As(err, &x509.UnknownAuthorityError{}) {
		t.Errorf("at a node that does not trust the callee: %v", err)
	}
}

func TestClientCertificates(t *testing.T) {
	theirs, accepted, other := certificateFor(t, "carrier.example"), certificateFor(t, "a.example"), certificateFor(t, "b.example")
	var ca atomic.Pointer[x509.Certificate]
	ca.Store(theirs.Leaf)
	for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
		server := serve(t, Config{Listen: []ListenAddr{{"tls", "127.0.0.1:0"}}, TLS: &TLS{Server: &tls.Config{MaxVersion: version,
			Certificates: []tls.Certificate{*theirs}, ClientAuth: tls.RequireAndVerifyClientCert,
			ClientCAs: poolOf([]*x509.Certificate{accepted.Leaf})}}}, newAnswering())
		r := DialRequest{Target: "sips:" + address0(server, "tls").String(), TLSName: "carrier.example"}
		if err := trusting(t, &ca, other, accepted).ProbeVia(t.Context(), r); err != nil {
			t.Errorf("%s: %v", tls.VersionName(version), err)
		}
		if err := trusting(t, &ca, other).ProbeVia(t.Context(), r); err == nil || !strings.Contains(err.Error(), "client certificate") {
			t.Errorf("%s without the right one: %v", tls.VersionName(version), err)
		}
	}
}

func TestACertificateForServersIsNotPresentedAsAClients(t *testing.T) {
	cert, key := filepath.Join(t.TempDir(), "crt"), filepath.Join(t.TempDir(), "key")
	selfsigned.Write(t, cert, key, time.Now().Add(time.Hour))
	forServers, err := tls.LoadX509KeyPair(cert, key)
	if err != nil {
		t.Fatal(err)
	}
	theirs, forClients := certificateFor(t, "carrier.example"), certificateFor(t, "a.example")
	for name, c := range map[string]struct {
		carrier  tls.ClientAuthType
		own      []*tls.Certificate
		anyUsage []string
		refusal  string
	}{
		"the carrier needs none":    {carrier: tls.VerifyClientCertIfGiven},
		"a later one is a client's": {carrier: tls.RequireAndVerifyClientCert, own: []*tls.Certificate{forClients}},
		"the carrier needs one":     {carrier: tls.RequireAnyClientCert, anyUsage: []string{"other.example"}, refusal: "sip-tls-any-usage"},
		"the operator allows it":    {carrier: tls.RequireAnyClientCert, anyUsage: []string{"Carrier.example"}},
	} {
		for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
			carrier := serve(t, Config{Listen: []ListenAddr{{"tls", "127.0.0.1:0"}}, TLS: &TLS{Server: &tls.Config{MaxVersion: version,
				Certificates: []tls.Certificate{*theirs}, ClientAuth: c.carrier,
				ClientCAs: poolOf([]*x509.Certificate{forServers.Leaf, forClients.Leaf})}}}, newAnswering())
			node := serve(t, Config{TLS: &TLS{
				Client:   func() []*tls.Certificate { return append([]*tls.Certificate{&forServers}, c.own...) },
				Roots:    func() []*x509.Certificate { return []*x509.Certificate{theirs.Leaf} },
				AnyUsage: c.anyUsage,
			}}, newAnswering())
			err := node.ProbeVia(t.Context(), DialRequest{Target: "sips:" + address0(carrier, "tls").String(), TLSName: "carrier.example"})
			if (err == nil) != (c.refusal == "") || err != nil && !strings.Contains(err.Error(), c.refusal) {
				t.Errorf("%s, %s: the error is %v, want %q", name, tls.VersionName(version), err, c.refusal)
			}
		}
	}
}

// All requests go to the proxy, with a Route to it and the carrier in the Request-URI.
func TestOutboundProxy(t *testing.T) {
	e := serve(t, Config{}, newAnswering())
	p := newPeer(t, address0(e, "udp"))
	r := DialRequest{Target: "sip:carrier.invalid", Proxy: "sip:" + p.wire.addr(), Offer: []byte(testOffer),
		From: Party{User: "c1234", Host: "domain.invalid"}, Credentials: &Credentials{Username: "login", Password: "secret"}}
	for method, send := range map[string]func() error{
		"OPTIONS":  func() error { return e.ProbeVia(t.Context(), r) },
		"REGISTER": func() error { _, err := e.Registration(r).Renew(t.Context()); return err },
		"INVITE":   func() error { _, _, err := e.Dial(t.Context(), r, newRecorder()); return err },
	} {
		result := make(chan error, 1)
		go func() { result <- send() }()
		p.respond(p.expectRequest(method), 401, "", `WWW-Authenticate: Digest realm="carrier", nonce="n1"`)
		if method == "INVITE" {
			p.expectRequest("ACK")
		}
		m := p.expectRequest(method)
		if m.uri != r.Target || m.get("route") != "<"+r.Proxy+";lr>" || !strings.HasPrefix(m.get("from"), "<sip:c1234@domain.invalid>") ||
			!strings.Contains(m.get("authorization"), `username="login"`) {
			t.Errorf("%s %s %+v", method, m.uri, m.fields)
		}
		if method == "REGISTER" && (m.get("to") != "<sip:c1234@domain.invalid>" || !strings.HasPrefix(m.get("contact"), "<sip:c1234@")) {
			t.Errorf("%+v", m.fields)
		}
		p.respond(m, 600, "")
		if method == "INVITE" {
			p.expectRequest("ACK")
		}
		if err := wait(t, result, "the result"); !errors.As(err, new(*StatusError)) {
			t.Errorf("%s: %v", method, err)
		}
	}
}

// The connection of a registration outlasts the idle timeout, and its loss is noticed.
func TestRegistrationsKeepTheirConnection(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	e := serve(t, Config{}, newAnswering())
	r, result := e.Registration(DialRequest{Target: "sip:" + l.Addr().String() + ";transport=tcp", Credentials: &trunkLogin}), make(chan error, 1)
	go func() { _, err := r.Renew(t.Context()); result <- err }()
	conn, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	p := tcpPeerOn(t, conn)
	p.respond(p.expectRequest("REGISTER"), 200, "")
	if err := wait(t, result, "the registration"); err != nil || r.Disconnected() {
		t.Fatalf("disconnected, or %v", err)
	}
	if !e.transport.isNeeded((*r.flow.Load()).(*tcpConn)) {
		t.Error("the connection would be closed when idle")
	}
	conn.Close()
	eventually(t, "the loss is noticed", r.Disconnected)
}
