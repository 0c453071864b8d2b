package httpserver

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"testing"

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
