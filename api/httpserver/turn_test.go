package httpserver

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/testenv/selfsigned"
)

func TestTURNSharesThePort(t *testing.T) {
	const limit, acme = 8, "acme-tls/1"
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	cert, key := filepath.Join(t.TempDir(), "cert"), filepath.Join(t.TempDir(), "key")
	selfsigned.Write(t, cert, key, time.Now().Add(time.Hour))
	pair, err := tls.LoadX509KeyPair(cert, key)
	must(err)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(err)
	server := Server{Connections: newConnections(limit), Logger: hclog.NewNullLogger(),
		TLS:  &tls.Config{Certificates: []tls.Certificate{pair}, NextProtos: []string{acme}},
		TURN: func(_ context.Context, c net.Conn, keep func()) { keep(); _, _ = io.Copy(c, c) },
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.TLS == nil {
				w.WriteHeader(http.StatusForbidden)
			}
		})}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	stopped := make(chan error, 1)
	go func() { stopped <- server.Run(ctx, listener) }()

	address := listener.Addr().String()
	offering := func(protocols ...string) *tls.Config {
		return &tls.Config{InsecureSkipVerify: true, NextProtos: protocols}
	}
	dial := func() net.Conn {
		c, err := net.Dial("tcp", address)
		must(err)
		must(c.SetDeadline(time.Now().Add(time.Minute)))
		t.Cleanup(func() { c.Close() })
		return c
	}
	echo := func(c net.Conn) error {
		got := make([]byte, 2)
		_, _ = c.Write([]byte{0, 3})
		_, err := io.ReadFull(c, got)
		if err == nil && string(got) != "\x00\x03" {
			err = errors.New("the reply is not that of TURN")
		}
		return err
	}
	relayed := []net.Conn{dial(), tls.Client(dial(), offering()), tls.Client(dial(), offering(turnProtocol))}
	for _, c := range relayed {
		must(echo(c))
	}
	oldest := dial()
	for range limit { // silent ones hold nobody up
		dial()
	}
	for _, c := range []struct {
		scheme        string
		tls           *tls.Config
		major, status int
	}{
		{"https", offering("h2"), 2, 200}, {"https", offering("http/1.1"), 1, 200}, {"https", offering(), 1, 200}, {"http", nil, 1, 400},
	} {
		client := http.Client{Transport: &http.Transport{TLSClientConfig: c.tls, ForceAttemptHTTP2: c.major == 2, DisableKeepAlives: true}}
		res, err := client.Get(c.scheme + "://" + address)
		must(err)
		res.Body.Close()
		if res.ProtoMajor != c.major || res.StatusCode != c.status {
			t.Errorf("got %s %s; want HTTP/%d %d", res.Proto, res.Status, c.major, c.status)
		}
	}
	challenge := tls.Client(dial(), offering(acme))
	must(challenge.Handshake())
	if challenge.ConnectionState().NegotiatedProtocol != acme {
		t.Error("ACME's protocol is not negotiated")
	}
	if echo(oldest) == nil {
		t.Error("the oldest silent connection is not evicted")
	}
	for _, c := range relayed {
		must(echo(c))
	}
	stop()
	must(<-stopped)
	if echo(relayed[0]) == nil {
		t.Error("TURN outlives the server")
	}
}
