package signaling

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/internal/tcp"
	"github.com/conclave-voice/conclave/media/addresses"
)

// connections are the open TCP connections, by the peer's address.
type connections struct {
	limits Limits

	mu       sync.Mutex
	all      map[*tcpConn]struct{}
	byPeer   map[peerKey]*tcpConn // the latest: two calls may dial a peer at once
	bySource map[netip.Addr]int
	web      int // number of WebSockets

	suspicion chan struct{} // see nextSuspicion
}

// peerKey keeps connections with a node apart from others to the same address, which customers can have made. Likewise, a
// certificate proves only the name for which it was verified.
type peerKey struct {
	addr       netip.AddrPort
	node, name string
}

func keysOf(t *tcpConn) []peerKey {
	keys := []peerKey{{addr: t.remoteAddr, node: nodeOf(t)}}
	if t.server != nil {
		keys = append(keys, peerKey{addr: t.remoteAddr, name: t.server.name})
	}
	return keys
}

func newConnections(l Limits) *connections {
	return &connections{limits: l, all: map[*tcpConn]struct{}{}, byPeer: map[peerKey]*tcpConn{}, bySource: map[netip.Addr]int{},
		suspicion: make(chan struct{})}
}

func (c *connections) size() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.all)
}

func (c *connections) webSockets() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.web
}

// add registers a connection, trusted or not. It returns false if there are too many.
func (c *connections) add(t *tcpConn, stranger bool) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	source := t.remoteAddr.Addr()
	if len(c.all) >= room(c.limits.MaxConnections, stranger) || c.bySource[source] >= c.limits.MaxConnectionsPerSource {
		return false
	}
	// A forwarded WebSocket has the port of its proxy's connection, and two proxies may use the same one for a client.
	for isWebSocket(t.kind) && c.byPeer[peerKey{addr: t.remoteAddr}] != nil {
		t.remoteAddr = netip.AddrPortFrom(source, t.remoteAddr.Port()%math.MaxUint16+1)
	}
	c.all[t] = struct{}{}
	for _, key := range keysOf(t) {
		c.byPeer[key] = t
	}
	c.bySource[source]++
	if isWebSocket(t.kind) {
		c.web++
	}
	return true
}

func (c *connections) remove(t *tcpConn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.all, t)
	if isWebSocket(t.kind) {
		c.web--
	}
	c.unlist(t)
	source := t.remoteAddr.Addr()
	c.bySource[source]--
	if c.bySource[source] <= 0 {
		delete(c.bySource, source)
	}
}

// retire keeps a connection from being chosen again. It stays open while a dialog needs it.
func (c *connections) retire(t *tcpConn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.unlist(t)
}

// unlist removes a connection from byPeer. The lock is held.
func (c *connections) unlist(t *tcpConn) {
	for _, key := range keysOf(t) {
		if c.byPeer[key] == t {
			delete(c.byPeer, key)
		}
	}
}

func (c *connections) to(network string, peer netip.AddrPort) *tcpConn {
	return c.toHop(hop{network: network}, peer)
}

func (c *connections) toHop(h hop, peer netip.AddrPort) *tcpConn {
	c.mu.Lock()
	defer c.mu.Unlock()
	if t := c.byPeer[peerKey{peer, h.node, h.certificateName()}]; t != nil && t.kind == h.network && t.alive() {
		return t
	}
	return nil
}

func (c *connections) closeAll() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for t := range c.all {
		t.Close()
	}
}

// alive is the TCP keep-alive for carriers and nodes. It closes an idle connection whose firewall state is lost before a call would wait
// two seconds on it.
var alive = net.KeepAliveConfig{Enable: true, Idle: 5 * time.Second, Interval: time.Second, Count: 3}

// acceptedProbes replaces that count for a connection that the peer has opened. It outlasts a short partition, because such a
// connection may be the only way through a NAT.
const acceptedProbes = 45

// adopt serves a connection until it ends.
func (tr *transport) adopt(c net.Conn, kind string, accepted bool) (*tcpConn, error) {
	t := newTCPConn(c, kind, tr.config.Limits)
	t.accepted = accepted
	return t, tr.open(t, func() bool { return tr.greet(t) })
}

// accept adopts a connection that has come to a listener.
func (tr *transport) accept(c net.Conn, kind string) {
	if kind != "TCP" || tr.config.Nodes == nil {
		_, _ = tr.adopt(c, kind, true) // a refusal is counted
		return
	}
	t := newTCPConn(c, kind, tr.config.Limits)
	t.accepted = true
	_ = tr.open(t, func() bool { return tr.screen(t) })
}

// open counts a connection against the limits and starts its reader, which first calls begin. If that returns false, it has
// disposed of the connection.
func (tr *transport) open(t *tcpConn, begin func() bool) error {
	t.sent, t.needed = tr.config.sent, func() bool { return tr.isNeeded(t) }
	stranger := t.node == nil && !tr.limiter.trusts(t.remoteAddr.Addr())
	if tcp, ok := bare(t.conn).(*net.TCPConn); ok && !stranger { // untrusted peers may be phones, whose batteries it would drain
		probing := alive
		if t.accepted {
			probing.Count = acceptedProbes
		}
		_ = tcp.SetKeepAliveConfig(probing) // without it, the first request finds out
	}
	if !tr.connections.add(t, stranger) {
		t.Close()
		tr.stats.dropped("connections")
		return errors.New("too many connections")
	}
	ok := tr.tasks.spawnIO(func() {
		defer tr.connections.remove(t)
		if begin() {
			t.serve(tr.receiveTCP, func(raw []byte, err error) { tr.broken(raw, t, err) })
		}
	})
	if !ok {
		tr.connections.remove(t)
		t.Close()
		return errors.New("the endpoint has stopped")
	}
	return nil
}

// isNeeded reports whether a registration or a dialog uses a connection. A peer behind a NAT is reachable only through it, and may be
// silent until the session refresh.
func (tr *transport) isNeeded(t *tcpConn) bool {
	return tr.keepsNodeConn(t) || tr.held.holds(t, tr.config.Clock.Now()) || tr.hasDialog(t)
}

// dialTCP finds or makes a connection to an address of a hop.
func (tr *transport) dialTCP(ctx context.Context, h hop, peer netip.AddrPort) (*tcpConn, error) {
	if t := tr.connections.toHop(h, peer); t != nil {
		if t.server == nil || tr.config.TLS.verifyServer(ctx, t.server) == nil {
			return t, nil
		}
		tr.connections.retire(t) // its certificate has expired, or the trusted CAs have changed
	}
	return tr.connect(ctx, h, peer)
}

func (tr *transport) connect(ctx context.Context, h hop, peer netip.AddrPort) (*tcpConn, error) {
	if isWebSocket(h.network) {
		return nil, fmt.Errorf("%w: the WebSocket from %s is closed", ErrTransport, peer)
	}
	var d tcp.Dialer = &net.Dialer{Timeout: tr.config.Limits.MessageTimeout, LocalAddr: tr.dialFrom(peer.Addr())}
	if h.node != "" {
		d = tcp.SmallSegments(d)
	}
	c, err := d.DialContext(ctx, "tcp", peer.String())
	switch {
	case err != nil:
		return nil, fmt.Errorf("%w: %w", ErrTransport, err)
	case h.node != "":
		return tr.connectNode(ctx, c, h.node)
	case h.network == "TLS":
		return tr.connectServer(ctx, c, h.certificateName())
	}
	return tr.adopt(c, h.network, false)
}

// dialFrom returns the listening address that reaches a peer, so that calls come from our known address. nil leaves the choice to the
// kernel.
func (tr *transport) dialFrom(peer netip.Addr) net.Addr {
	for _, l := range tr.listeners {
		if own := unmap(l.Addr().(*net.TCPAddr).AddrPort()).Addr(); !own.IsUnspecified() && addresses.Reaches(own, peer) {
			return &net.TCPAddr{IP: own.AsSlice()}
		}
	}
	return nil
}

// receiveTCP handles a message. It returns false to close the connection.
func (tr *transport) receiveTCP(raw []byte, f flow) bool {
	if t, is := f.(*tcpConn); is && t.node.revoked() {
		return false
	}
	if !certified(f) && nodeOf(f) == "" && !tr.allow(f) {
		tr.stats.dropped("rate")
		return false
	}
	tr.receive(raw, f)
	return true
}

// brokenTCP answers a message that cannot be framed.
func (e *Endpoint) brokenTCP(raw []byte, f flow, why error) {
	defer e.tasks.recovered("broken message")
	m, _ := scan(raw)
	if m == nil || !m.isRequest() {
		e.stats.dropped("not_sip")
		return
	}
	m.flow = f
	bad := badRequest("Missing Or Malformed Content-Length")
	if errors.Is(why, errTooLarge) {
		bad = &refusal{status: 513}
	}
	e.refuse(m, bad)
}
