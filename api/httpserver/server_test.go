package httpserver

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/api/forwarded"
)

// Behind a trusted proxy, a client with many connections evicts its own, and not those of the proxy's other clients.
func TestConnectionsCountForAProxysClients(t *testing.T) {
	const limit = 16
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := Server{Connections: newConnections(limit), Proxies: forwarded.Proxies{netip.MustParsePrefix("127.0.0.1/32")},
		Logger: hclog.NewNullLogger(), Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Client", addressOf(r.RemoteAddr).String())
		})}
	ctx, stop := context.WithCancel(t.Context())
	stopped := make(chan error)
	go func() { stopped <- server.Run(ctx, listener) }()
	defer func() { stop(); <-stopped }()

	dial := func() net.Conn {
		c, err := net.Dial("tcp", listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Close() })
		return c
	}
	ask := func(c net.Conn, client string, status int) {
		t.Helper()
		fmt.Fprintf(c, "GET / HTTP/1.1\r\nHost: node\r\nX-Forwarded-For: %s\r\n\r\n", client)
		res, err := http.ReadResponse(bufio.NewReader(c), nil)
		if err != nil || res.StatusCode != status || status == http.StatusOK && res.Header.Get("Client") != client {
			t.Fatalf("%s: %+v, %v", client, res, err)
		}
	}
	guest := dial()
	ask(guest, "192.0.2.7", http.StatusOK)
	for range 3 * limit {
		ask(dial(), "198.51.100.1", http.StatusOK)
	}
	ask(guest, "192.0.2.7", http.StatusOK)
	ask(guest, "unknown", http.StatusBadRequest)
}

// A stop closes a connection without a request at once, lets a request finish, and aborts one that never would.
func TestShutdown(t *testing.T) {
	for name, c := range map[string]struct{ http2, endless bool }{"HTTP1": {}, "HTTP2": {http2: true}, "endless": {endless: true}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			certified := httptest.NewUnstartedServer(nil) // only for its certificate, and a client that trusts it
			certified.EnableHTTP2 = c.http2
			certified.StartTLS()
			defer certified.Close()
			listener, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			var log strings.Builder
			running, finish := make(chan struct{}), make(chan struct{})
			server := Server{Connections: NewConnections(), TLS: certified.TLS.Clone(), Logger: hclog.New(&hclog.LoggerOptions{Output: &log}),
				Handler: http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
					close(running)
					select {
					case <-finish:
					case <-r.Context().Done():
					}
				})}
			ctx, stop := context.WithCancel(t.Context())
			defer stop()
			stopped, answered := make(chan error, 1), make(chan error, 1)
			go func() { stopped <- server.Run(ctx, listener) }()
			unused, err := net.Dial("tcp", listener.Addr().String())
			if err != nil {
				t.Fatal(err)
			}
			defer unused.Close()
			go func() {
				res, err := certified.Client().Get("https://" + listener.Addr().String())
				if err == nil {
					err = res.Body.Close()
				}
				answered <- err
			}()

			<-running
			stop()
			if _, err := unused.Read(make([]byte, 1)); err == nil {
				t.Error("the unused connection was not closed")
			}
			if !c.endless {
				close(finish)
			}
			if err := <-answered; (err != nil) != c.endless {
				t.Errorf("the request: %v", err)
			}
			if err := <-stopped; err != nil || strings.Contains(log.String(), "aborting") != c.endless {
				t.Errorf("the server stopped with %v, and logged %q", err, log.String())
			}
		})
	}
}

// lateListener hands out its connection only when the shutdown has begun.
type lateListener struct {
	net.Listener
	accepted chan<- struct{}
	shutdown <-chan struct{}
}

func (l lateListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err == nil {
		close(l.accepted)
		<-l.shutdown
	}
	return c, err
}

func TestShutdownClosesAConnectionThatWasJustAccepted(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	connections, srv := NewConnections(), &http.Server{}
	connections.watch(srv, nil)
	accepted, shutdown, served := make(chan struct{}), make(chan struct{}), make(chan error, 1)
	go func() { served <- srv.Serve(lateListener{listener, accepted, shutdown}) }()
	unused, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer unused.Close()

	<-accepted
	connections.closeUnused()
	close(shutdown)
	if err := unused.SetReadDeadline(time.Now().Add(30 * time.Second)); err != nil {
		t.Fatal(err)
	}
	if _, err := unused.Read(make([]byte, 1)); err != io.EOF {
		t.Errorf("reading from the unused connection: %v", err)
	}
	if err := srv.Close(); err != nil {
		t.Error(err)
	}
	<-served
}
