package simnet

import (
	"bytes"
	"context"
	"io"
	"net"
	"net/netip"
	"os"
	"sync"
	"syscall"
	"time"
)

// synRetry is the time after which TCP repeats a SYN.
const synRetry = time.Second

type listener struct {
	addr     netip.AddrPort
	accepted chan net.Conn
	closed   chan struct{}
	closing  sync.Once
}

// Listen is net.Listen for TCP.
func (h Host) Listen(_, address string) (net.Listener, error) {
	addr, err := netip.ParseAddrPort(address)
	if err != nil {
		return nil, err
	}
	return h.network.listen(addr), nil
}

func (n *Network) listen(addr netip.AddrPort) *listener {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.listeners[addr] = &listener{addr: addr, accepted: make(chan net.Conn), closed: make(chan struct{})}
	return n.listeners[addr]
}

func (l *listener) Addr() net.Addr { return net.TCPAddrFromAddrPort(l.addr) }

func (l *listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.accepted:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *listener) Close() error {
	err := net.ErrClosed
	l.closing.Do(func() {
		close(l.closed)
		err = nil
	})
	return err
}

// DialContext is that of a net.Dialer for TCP.
func (h Host) DialContext(ctx context.Context, _, address string) (net.Conn, error) {
	to, err := netip.ParseAddrPort(address)
	if err != nil {
		return nil, err
	}
	if err := h.handshake(ctx, to); err != nil {
		return nil, err
	}
	n := h.network
	client, server := newConn(n, netip.AddrPortFrom(h.Addr, 0), to.Port()), newConn(n, to, to.Port())
	client.peer, server.peer = server, client
	n.mu.Lock()
	l := n.listeners[to]
	n.conns[client], n.conns[server] = true, true
	n.mu.Unlock()
	if l != nil {
		select {
		case l.accepted <- server:
			return client, nil
		case <-l.closed:
		case <-ctx.Done():
		}
	}
	return nil, syscall.ECONNREFUSED
}

func (h Host) handshake(ctx context.Context, to netip.AddrPort) error {
	for {
		delay, arrives := h.network.carry(h.Addr, to.Addr(), to.Port(), 3*tcpHeader)
		wait := synRetry
		if arrives {
			wait = 2 * delay
		}
		select {
		case <-time.After(wait):
			if arrives {
				return nil
			}
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// conn is one end of a connection. Its writes never block. If a cut has dropped one, the first write after the cut resets it.
type conn struct {
	network *Network
	addr    netip.AddrPort
	service uint16
	peer    *conn
	changed chan struct{} // wakes the reader
	timer   *time.Timer   // the reader's

	mu              sync.Mutex
	inbox           []segment
	deadline        time.Time
	closed, dropped bool
}

// segment is the data of a write, or none for the end of the stream.
type segment struct {
	data    []byte
	arrival time.Time
}

func newConn(n *Network, addr netip.AddrPort, service uint16) *conn {
	return &conn{network: n, addr: addr, service: service, changed: make(chan struct{}, 1), timer: time.NewTimer(0)}
}

func (c *conn) change(f func()) {
	c.mu.Lock()
	f()
	c.mu.Unlock()
	select {
	case c.changed <- struct{}{}:
	default:
	}
}

func (c *conn) Read(b []byte) (int, error) {
	for {
		n, next, err := c.take(b)
		if n > 0 || err != nil || len(b) == 0 {
			return n, err
		}
		if next.IsZero() {
			<-c.changed
			continue
		}
		c.timer.Reset(time.Until(next))
		select {
		case <-c.changed:
		case <-c.timer.C:
		}
	}
}

// take reads what has arrived. If nothing has, next is when to try again, or zero.
func (c *conn) take(b []byte) (n int, next time.Time, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch now := time.Now(); {
	case c.closed:
		return 0, next, net.ErrClosed
	case !c.deadline.IsZero() && !now.Before(c.deadline):
		return 0, next, os.ErrDeadlineExceeded
	case len(c.inbox) == 0, !c.deadline.IsZero() && c.deadline.Before(c.inbox[0].arrival):
		return 0, c.deadline, nil
	case now.Before(c.inbox[0].arrival):
		return 0, c.inbox[0].arrival, nil
	case c.inbox[0].data == nil:
		return 0, next, io.EOF
	}
	n = copy(b, c.inbox[0].data)
	c.inbox[0].data = c.inbox[0].data[n:]
	if len(c.inbox[0].data) == 0 {
		c.inbox = c.inbox[1:]
	}
	return n, next, nil
}

func (c *conn) Write(b []byte) (int, error) {
	if len(b) == 0 {
		return 0, nil
	}
	delay, arrives := c.network.carry(c.addr.Addr(), c.peer.addr.Addr(), c.service, len(b)+(1+(len(b)-1)/segmentSize)*tcpHeader)
	c.mu.Lock()
	closed, reset := c.closed, c.dropped && arrives
	c.dropped = c.dropped || !arrives
	c.mu.Unlock()
	switch {
	case closed:
		return 0, net.ErrClosed
	case reset:
		_ = c.Close()
		return 0, syscall.ECONNRESET
	case arrives:
		c.peer.receive(bytes.Clone(b), delay)
	}
	return len(b), nil
}

func (c *conn) receive(data []byte, delay time.Duration) {
	c.change(func() { c.inbox = append(c.inbox, segment{data, time.Now().Add(delay)}) })
}

func (c *conn) Close() error {
	c.change(func() { c.closed = true })
	if delay, arrives := c.network.carry(c.addr.Addr(), c.peer.addr.Addr(), c.service, tcpHeader); arrives {
		c.peer.receive(nil, delay)
	}
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	delete(c.network.conns, c)
	return nil
}

func (c *conn) SetReadDeadline(t time.Time) error {
	c.change(func() { c.deadline = t })
	return nil
}

func (c *conn) SetDeadline(t time.Time) error    { return c.SetReadDeadline(t) }
func (c *conn) SetWriteDeadline(time.Time) error { return nil }
func (c *conn) LocalAddr() net.Addr              { return net.TCPAddrFromAddrPort(c.addr) }
func (c *conn) RemoteAddr() net.Addr             { return c.peer.LocalAddr() }
