package signaling

import (
	"crypto/tls"
	"errors"
	"net"
	"sync/atomic"
	"testing"
)

// anyNode takes every peer for the node "peer", until it is revoked. Package nodetls tests real certificates.
type anyNode struct {
	own     *tls.Certificate
	revoked atomic.Bool
}

func (n *anyNode) ServerTLS() *tls.Config {
	return &tls.Config{Certificates: []tls.Certificate{*n.own}}
}
func (n *anyNode) ClientTLS(string) *tls.Config { return &tls.Config{InsecureSkipVerify: true} }

func (n *anyNode) Peer(tls.ConnectionState) (string, error) {
	if n.revoked.Load() {
		return "", errors.New("revoked")
	}
	return "peer", nil
}

func newNodePeer(t *testing.T, e *Endpoint) *peer {
	t.Helper()
	conn, err := net.Dial("tcp", address0(e, "tcp").String())
	if err != nil {
		t.Fatal(err)
	}
	encrypted, err := GreetNode(t.Context(), conn, &anyNode{}, "peer")
	if err != nil {
		t.Fatal(err)
	}
	return tcpPeerOn(t, encrypted)
}

// A request in clear would have our next ones go in clear, too.
func TestDialogOfANodeRefusesPlainRequests(t *testing.T) {
	e := serve(t, Config{Nodes: &anyNode{own: certificate(t)}}, newAnswering())
	p := newNodePeer(t, e)
	p.call()
	encrypted := p.wire
	p.wire = newPeer(t, address0(e, "udp")).wire
	p.ask("OPTIONS", "")
	p.expect("OPTIONS", 481)
	p.wire = encrypted
	p.bye()
}

func TestRevokedNodeIsNotHeard(t *testing.T) {
	nodes := &anyNode{own: certificate(t)}
	e := serve(t, Config{Nodes: nodes}, newAnswering())
	p := newNodePeer(t, e)
	p.ask("OPTIONS", "")
	p.expect("OPTIONS", 200)
	nodes.revoked.Store(true)
	p.ask("OPTIONS", "")
	eventually(t, "the connection is closed", func() bool { return e.Stats().Connections == 0 })
}
