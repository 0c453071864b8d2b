package rpc

import (
	"context"
	"crypto/tls"
	"net"
	"net/http/httptrace"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/internal/tcp"
)

// requestConn is the connection that a request goes by. Should it be stuck it is closed, and all that
// waits for answers by it fails at once; the next request makes another. Likewise if the node at
// the other end was revoked meanwhile: it does not get the request.
type requestConn struct {
	mu    sync.Mutex
	conn  net.Conn // nil: none yet
	since time.Time
	timer *time.Timer
	over  bool
}

// follow monitors the connection of the request that is made with the returned context, until stop is called.
func (l *requestConn) follow(ctx context.Context, bundle *certs.Bundle) context.Context {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.timer = time.AfterFunc(tcp.StuckAfter, l.check)
	return httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(got httptrace.GotConnInfo) {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.conn, l.since = got.Conn, time.Now()
		if conn, ok := got.Conn.(*tls.Conn); ok && bundle.Revoked(conn.ConnectionState().PeerCertificates) != nil {
			conn.Close()
		}
	}})
}

// used returns the connection, or nil, and how long the request has had it.
func (l *requestConn) used() (net.Conn, time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.conn, time.Since(l.since)
}

func (l *requestConn) check() {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case l.over:
	case l.conn != nil && tcp.IsStuck(l.conn):
		l.conn.Close()
	default:
		l.timer.Reset(tcp.StuckAfter)
	}
}

func (l *requestConn) stop() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.over = true
	l.timer.Stop()
}
