package httpserver

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/internal/quota"
)

// TURNHandler serves a TURN connection until that is closed or ctx is done. The connection may be evicted like any anonymous one
// until the handler calls keep.
type TURNHandler func(ctx context.Context, c net.Conn, keep func())

const (
	// turnProtocol is the ALPN name of TURN (RFC 7443). Browsers name none.
	turnProtocol = "stun.turn"
	// stunFirstByte begins an Allocate or a Binding request, but neither a TLS record nor an HTTP request.
	stunFirstByte = 0
)

// sharedPort is a listener that accepts the HTTPS connections of a port, and serves those of TURN, with or without TLS.
type sharedPort struct {
	net.Listener
	server   Server
	tls      *tls.Config
	accepted chan accepted
	ctx      context.Context // ends with Close
	cancel   context.CancelFunc
	tasks    sync.WaitGroup
}

type accepted struct {
	conn net.Conn
	err  error
}

func sharePort(s Server, l net.Listener) *sharedPort {
	p := &sharedPort{Listener: l, server: s, tls: s.TLS.Clone(), accepted: make(chan accepted)}
	p.tls.NextProtos = slices.Concat([]string{"h2", "http/1.1", turnProtocol}, s.TLS.NextProtos)
	p.ctx, p.cancel = context.WithCancel(context.Background())
	p.tasks.Go(p.listen)
	return p
}

func (p *sharedPort) Accept() (net.Conn, error) {
	select {
	case a := <-p.accepted:
		return a.conn, a.err
	case <-p.ctx.Done():
		return nil, net.ErrClosed
	}
}

// Close ends the connections that Accept has not returned, and waits for them.
func (p *sharedPort) Close() error {
	p.cancel()
	defer p.tasks.Wait()
	return p.Listener.Close()
}

func (p *sharedPort) listen() {
	for p.ctx.Err() == nil {
		c, err := p.Listener.Accept()
		if err != nil {
			p.deliver(accepted{err: err}) // net/http pauses, or gives up
			continue
		}
		peer := addressOf(c.RemoteAddr().String())
		p.server.Connections.enter(c, quota.Network(peer), p.server.Proxies.Contains(peer))
		p.tasks.Go(func() {
			var https net.Conn
			_ = contain.Do("request", p.server.Logger, func() error { https = p.sort(c); return nil })
			if https == nil || !p.deliver(accepted{conn: https}) {
				c.Close()
			}
		})
	}
}

func (p *sharedPort) deliver(a accepted) bool {
	select {
	case p.accepted <- a:
		return true
	case <-p.ctx.Done():
		return false
	}
}

// sort returns the connection for net/http, or nil when there is nothing more to do with it.
func (p *sharedPort) sort(raw net.Conn) net.Conn {
	leave := func() { p.server.Connections.leave(raw) }
	defer leave()
	defer context.AfterFunc(p.ctx, func() { raw.Close() })()
	_ = raw.SetDeadline(time.Now().Add(headerTimeout)) // if it fails, so does the read
	c, isTURN, err := p.identify(raw)
	if err != nil || raw.SetDeadline(time.Time{}) != nil {
		return nil
	}
	if isTURN {
		p.server.TURN(p.ctx, c, leave)
		return nil
	}
	return c
}

func (p *sharedPort) identify(raw net.Conn) (_ net.Conn, isTURN bool, _ error) {
	outer, err := peek(raw)
	if err != nil || outer.first == stunFirstByte {
		return outer, true, err
	}
	secure := tls.Server(outer, p.tls)
	err = secure.Handshake()
	protocol := secure.ConnectionState().NegotiatedProtocol
	if err != nil || protocol != "" && protocol != turnProtocol {
		return secure, false, nil // net/http gets the same error, and explains it to a client of plain HTTP
	}
	inner, err := peek(secure)
	return peekedTLS{inner, secure}, inner.first == stunFirstByte, err
}

// peeked is a connection whose first byte is known, and can still be read.
type peeked struct {
	net.Conn
	first byte
	read  bool
}

func peek(c net.Conn) (*peeked, error) {
	var first [1]byte
	_, err := io.ReadFull(c, first[:])
	return &peeked{Conn: c, first: first[0]}, err
}

func (c *peeked) Read(b []byte) (int, error) {
	if c.read || len(b) == 0 {
		return c.Conn.Read(b)
	}
	b[0], c.read = c.first, true
	return 1, nil
}

// peekedTLS has the methods of tls.Conn that net/http and abort look for.
type peekedTLS struct {
	*peeked
	tls *tls.Conn
}

func (c peekedTLS) ConnectionState() tls.ConnectionState { return c.tls.ConnectionState() }
func (c peekedTLS) NetConn() net.Conn                    { return c.tls.NetConn() }
func (c peekedTLS) CloseWrite() error                    { return c.tls.CloseWrite() }
