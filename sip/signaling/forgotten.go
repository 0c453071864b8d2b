package signaling

import (
	"context"
	"errors"
	"net/netip"
	"sync/atomic"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/conclave-voice/conclave/internal/tcp"
)

// A request over TCP is sent once (RFC 3261 section 17.1.1.2). If a firewall has lost the connection's state, it never arrives, and its
// dialog would time out after half a minute. So it is resent over another connection; a peer that did receive it sees a retransmission.

// SuspectNodes avoids our connections to some nodes until each has answered a ping. Call it when other connections on the same path are
// known to be dead, so that no request has to wait to find that out again. It does not block.
func (e *Endpoint) SuspectNodes(match func(node string) bool) {
	for _, c := range e.transport.connections.suspect(match) {
		e.tasks.spawnIO(func() { _ = c.send([]byte("\r\n\r\n")) }) // a failure closes it
	}
}

func (c *connections) suspect(match func(node string) bool) (suspects []*tcpConn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for t := range c.all {
		if t.node != nil && !t.node.accepted && match(t.node.name) {
			t.forgotten.Store(true)
			suspects = append(suspects, t)
		}
	}
	close(c.suspicion)
	c.suspicion = make(chan struct{})
	return suspects
}

// nextSuspicion returns a channel that the next call of suspect closes.
func (c *connections) nextSuspicion() <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.suspicion
}

// requestPath is the connection on which a request was last sent.
type requestPath struct {
	flow // the first
	last atomic.Pointer[tcpConn]
	// stale stops the retransmission of an INVITE whose dialog has ended here. A late copy would undo another node's offer.
	stale atomic.Bool
}

func (w *requestPath) WriteMsg(m sip.Message) error {
	if req, is := m.(*sip.Request); is && req.IsInvite() && w.stale.Load() {
		return nil
	}
	if c := w.last.Load(); c != nil {
		return c.WriteMsg(m)
	}
	return w.flow.WriteMsg(m)
}

// watchConn monitors the connection of a TCP request until there is a response. It checks at once, because after a partition the
// connection may be stuck on an earlier request, in TCP's retransmission backoff.
func (cl *clientLayer) watchConn(t *clientTx, w *requestPath, c *tcpConn) {
	tick := time.NewTicker(tcp.StuckAfter) // real time, like the kernel's
	defer tick.Stop()
	for !t.heard.Load() {
		suspicion := cl.transport.connections.nextSuspicion()
		if err := c.server.refused(); err != nil {
			t.refusal.Store(&err)
			t.Terminate()
			return
		}
		if c.forgotten.Load() || cl.isStuck(bare(c.conn)) {
			c = cl.resend(t, w, c)
		}
		select {
		case <-t.Done():
			return
		case <-tick.C:
		case <-suspicion:
		}
	}
}

// resend sends a request over another connection if there is one, and returns the last connection used.
func (cl *clientLayer) resend(t *clientTx, w *requestPath, c *tcpConn) *tcpConn {
	next, err := cl.reconnect(t.Origin(), c)
	if err != nil {
		return c // a partition, which the connection may survive
	}
	if !c.forgotten.Swap(true) { // it is still read, in case it was only slow
		cl.logger.Info("SIP connection is dead, possibly dropped by a firewall; switched to another connection", "peer", c.remoteAddr)
	}
	w.last.Store(next)
	_ = next.WriteMsg(t.Origin()) // the next round detects a failure
	return next
}

// reconnect finds or opens another connection to a request's destination. It cannot reach a peer behind a NAT.
func (cl *clientLayer) reconnect(req *sip.Request, instead *tcpConn) (*tcpConn, error) {
	if s := instead.server; s != nil {
		ctx, cancel := context.WithTimeout(cl.tasks.calls, 2*tcpProbe)
		defer cancel()
		return cl.another(ctx, hop{network: "TLS", host: s.name}, instead.remoteAddr, instead)
	}
	target := req.Recipient
	if route := req.GetHeader("Route"); route != nil {
		first, err := parseAddress(route.Value())
		if err != nil {
			return nil, err
		}
		target = first.uri
	}
	to, err := hopOf(&target)
	if err != nil {
		return nil, err
	}
	to.network, to.node = instead.kind, nodeOf(instead)
	timeout := tcpProbe
	if to.node != "" {
		timeout *= 2 // the handshake takes another round trip
	}
	ctx, cancel := context.WithTimeout(cl.tasks.calls, timeout)
	defer cancel()
	peers, err := to.resolve(ctx)
	if err != nil {
		return nil, err
	}
	for _, peer := range peers {
		if peer.Addr() == instead.remoteAddr.Addr() {
			return cl.another(ctx, to, peer, instead)
		}
	}
	return nil, errors.New("the request's target does not resolve to the peer of the dead connection")
}

// another finds or opens a connection to a peer, other than instead.
func (cl *clientLayer) another(ctx context.Context, to hop, peer netip.AddrPort, instead *tcpConn) (*tcpConn, error) {
	if c := cl.transport.connections.toHop(to, peer); c != nil && c != instead {
		return c, nil
	}
	return cl.transport.connect(ctx, to, peer)
}
