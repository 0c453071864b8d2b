package rpc

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/internal/tcp"
)

// Greeting holds the identity, certificate expiry and clock that a node reveals to a connecting peer.
type Greeting struct {
	Node      certs.Identity
	Expiry    time.Time     // of its certificate
	RoundTrip time.Duration // of one request on an open connection
	// The node's clock was between From and Until when this node's clock was At. It reports whole seconds.
	From, Until, At time.Time
}

// Greet connects to whichever node of the cluster is at HOST:PORT, without knowing its identity in advance.
func Greet(ctx context.Context, bundle *certs.Bundle, address string, dialer tcp.Dialer) (Greeting, error) {
	var g Greeting
	config := bundle.ClientTLS(bundle.AnyNode())
	config.NextProtos = []string{"h2"}
	conn, err := tcp.DialTLS(ctx, dialer, address, config)
	if err != nil {
		return g, fmt.Errorf("%w: %w", ErrUnreachable, err)
	}
	defer conn.Close()
	state := conn.(*tls.Conn).ConnectionState()
	if g.Node, err = certs.PeerOf(state); err != nil {
		return g, err
	}
	g.Expiry = state.PeerCertificates[0].NotAfter
	protocols := new(http.Protocols)
	protocols.SetHTTP2(true)
	transport := &http.Transport{Protocols: protocols, DialTLSContext: func(context.Context, string, string) (net.Conn, error) { return conn, nil }}
	defer transport.CloseIdleConnections()
	for range 2 { // the first one also begins HTTP/2
		request, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://"+host(g.Node)+pingPath, nil)
		if err != nil {
			return g, err
		}
		asked := time.Now()
		response, err := transport.RoundTrip(request)
		if err != nil {
			return g, unreachable(err)
		}
		var f failure
		if response.StatusCode == http.StatusUnprocessableEntity {
			err = json.NewDecoder(io.LimitReader(response.Body, maxBody)).Decode(&f)
		}
		response.Body.Close()
		if err == nil && f.Code == codeRevoked {
			return g, f.refusal()
		}
		g.RoundTrip = time.Since(asked)
		if g.From, err = http.ParseTime(response.Header.Get("Date")); err != nil {
			return g, fmt.Errorf("the clock of %s: %w", g.Node, err)
		}
		g.At, g.Until = asked.Add(g.RoundTrip/2), g.From.Add(time.Second)
	}
	return g, nil
}

// Off returns the clock offset: the least amount by which the node's clock is ahead of this one's. It is negative if that clock is
// behind, and 0 if the two may agree.
func (g Greeting) Off() time.Duration {
	switch half := g.RoundTrip / 2; {
	case g.From.After(g.At.Add(half)):
		return g.From.Sub(g.At.Add(half))
	case g.Until.Before(g.At.Add(-half)):
		return g.Until.Sub(g.At.Add(-half))
	}
	return 0
}
