package signaling

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/conclave-voice/conclave/internal/pacing"
)

// Nodes of a cluster call one another over mutual TLS. They use the TCP port of plain SIP, which is open between them anyway:
// no SIP message begins with the first byte of a TLS handshake.

const (
	// nodeProtocol is the ALPN name. Other TLS clients are refused before they see a certificate.
	nodeProtocol = "conclave-sip"
	// handshakeRecord is the first byte of a ClientHello (RFC 8446 section 5.1).
	handshakeRecord = 22
)

// Nodes authenticates the nodes of a cluster. It must be safe for concurrent use.
type Nodes interface {
	// ServerTLS accepts any node of the cluster, and nobody else.
	ServerTLS() *tls.Config
	// ClientTLS accepts only the named node.
	ClientTLS(node string) *tls.Config
	// Peer names the node at the other end. It returns an error once that node's certificate is revoked, and is called
	// for each message.
	Peer(tls.ConnectionState) (node string, err error)
}

// nodeConn is the state of a connection with another node.
type nodeConn struct {
	name     string
	accepted bool
	nodes    Nodes
	state    tls.ConnectionState
	pongs    chan struct{} // of a connection that we have made
}

func (n *nodeConn) revoked() bool {
	if n == nil {
		return false
	}
	_, err := n.nodes.Peer(n.state)
	return err != nil
}

// nodeOf names the authenticated node at the other end of a flow. It is empty for all other peers.
func nodeOf(f flow) string {
	if t, is := f.(*tcpConn); is && t.node != nil {
		return t.node.name
	}
	return ""
}

// PingNode sends a keep-alive (RFC 5626 section 3.5.1) to a node over TLS, and waits for the answer. It connects if necessary, and
// the connection stays open, so that calls do not wait for a handshake.
//
// ErrTimeout means that the handshake has worked, but the ping got no answer. New calls and pings then use a new connection. Running
// calls keep theirs, which may survive a cut.
func (e *Endpoint) PingNode(ctx context.Context, node string, addr netip.AddrPort) error {
	t, err := e.transport.dialTCP(ctx, hop{network: "TLS", node: node}, addr)
	if err != nil {
		return err
	}
	if err := t.ping(ctx); err != nil {
		e.transport.connections.retire(t)
		return fmt.Errorf("keep-alive to node %s: %w: %w", node, ErrTimeout, err)
	}
	return nil
}

func (c *tcpConn) ping(ctx context.Context) error {
	select {
	case <-c.node.pongs: // a late answer to an earlier ping
	default:
	}
	if err := c.send([]byte("\r\n\r\n")); err != nil {
		return err
	}
	select {
	case <-c.node.pongs:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// takesPong reports whether a line break between messages answers a ping of ours, and passes it on.
func (c *tcpConn) takesPong() bool {
	if c.node == nil || c.node.accepted {
		return false
	}
	c.forgotten.Store(false)
	pacing.Wake(c.node.pongs)
	return true
}

// GreetNode does the TLS handshake with a node, on a connection to its SIP port.
func GreetNode(ctx context.Context, c net.Conn, nodes Nodes, node string) (*tls.Conn, error) {
	config := nodes.ClientTLS(node)
	config.NextProtos = []string{nodeProtocol}
	encrypted := tls.Client(c, config)
	if err := encrypted.HandshakeContext(ctx); err != nil {
		return nil, fmt.Errorf("TLS handshake with node %s: %w", node, err)
	}
	return encrypted, nil
}

// connectNode completes a connection that we have made to a node.
func (tr *transport) connectNode(ctx context.Context, c net.Conn, node string) (*tcpConn, error) {
	if tr.config.Nodes == nil {
		return nil, errors.Join(fmt.Errorf("%w: this node is not in a cluster", ErrTransport), c.Close())
	}
	ctx, cancel := context.WithTimeout(ctx, tr.config.Limits.MessageTimeout)
	defer cancel()
	encrypted, err := GreetNode(ctx, c, tr.config.Nodes, node)
	if err != nil {
		c.Close()
		return nil, fmt.Errorf("%w: %w", ErrTransport, err)
	}
	return tr.adoptNode(encrypted, false)
}

// acceptNode does the handshake on a plain connection that has begun with one, and has the TLS connection served in its place.
func (tr *transport) acceptNode(plain *tcpConn) error {
	if !tr.limiter.allow(plain.remoteAddr.Addr(), tr.config.Clock.Now()) {
		return errors.New("rate limit exceeded")
	}
	config := tr.config.Nodes.ServerTLS()
	config.NextProtos = []string{nodeProtocol}
	config.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		if !slices.Contains(hello.SupportedProtos, nodeProtocol) {
			return nil, errors.New("TLS at the port of plain SIP is for nodes only")
		}
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(tr.tasks.calls, tr.config.Limits.MessageTimeout)
	defer cancel()
	encrypted := tls.Server(plain.conn, config)
	if err := encrypted.HandshakeContext(ctx); err != nil {
		return err
	}
	_, err := tr.adoptNode(encrypted, true)
	return err
}

func (tr *transport) adoptNode(c *tls.Conn, accepted bool) (*tcpConn, error) {
	t := newTCPConn(c, "TLS", tr.config.Limits)
	t.node = &nodeConn{accepted: accepted, nodes: tr.config.Nodes, state: c.ConnectionState(), pongs: make(chan struct{}, 1)}
	var err error
	if t.node.name, err = tr.config.Nodes.Peer(t.node.state); err != nil {
		t.Close()
		return nil, fmt.Errorf("%w: %w", ErrTransport, err)
	}
	return t, tr.open(t, func() bool { return true })
}

// screen reports whether an accepted TCP connection carries plain SIP. Otherwise it is closed, or has been passed to acceptNode.
func (tr *transport) screen(t *tcpConn) (plain bool) {
	first, err := peek(t.conn, t.message)
	if err != nil {
		t.Close()
		return false
	}
	if first != handshakeRecord {
		return true
	}
	if err := tr.acceptNode(t); err != nil {
		t.Close()
		tr.stats.dropped("handshake")
		tr.logger.Debug("TLS handshake at the SIP port failed", "peer", t.remoteAddr, "error", err)
	}
	return false
}

// peek returns the first byte of a TCP connection and leaves it in the socket. A buffering wrapper would hide the socket from
// tcp.IsStuck.
func peek(c net.Conn, timeout time.Duration) (byte, error) {
	raw, err := c.(*net.TCPConn).SyscallConn()
	if err != nil {
		return 0, err
	}
	if err := c.SetReadDeadline(time.Now().Add(timeout)); err != nil {
		return 0, err
	}
	var first [1]byte // stays zero if the connection has ended, which its reader finds out
	err = raw.Read(func(fd uintptr) bool {
		_, _, err := unix.Recvfrom(int(fd), first[:], unix.MSG_PEEK)
		return err != unix.EAGAIN
	})
	return first[0], err
}

// keepsNodeConn reports whether an idle connection with a node stays open. The node that made it decides, and keeps one.
func (tr *transport) keepsNodeConn(t *tcpConn) bool {
	return t.node != nil && t.alive() && (t.node.accepted || tr.connections.toHop(hop{network: "TLS", node: t.node.name}, t.remoteAddr) == t)
}

// admits reports whether a request may enter the dialog: that of a node takes requests only from that node, over TLS, and an
// internal one only from this endpoint. A call that we have placed over TLS takes none in the clear, because the response may
// contain SRTP keys.
func (d *Dialog) admits(f flow) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return nodeOf(d.flow) == nodeOf(f) && isInternal(d.flow) == isInternal(f) && (d.state.TLSName == "" || nameOf(f).Encrypted())
}
