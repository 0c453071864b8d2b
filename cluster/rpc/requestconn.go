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
	timer *time.Timer
	over  bool
}

// follow has the line of the request that is made with the context it returns looked at until stop
// is called.
func follow(ctx context.Context, bundle *certs.Bundle) (_ context.Context, stop func()) {
	l := &requestConn{}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.timer = time.AfterFunc(tcp.StuckAfter, l.check)
	return httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(got httptrace.GotConnInfo) {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.conn = got.Conn
		if conn, ok := got.Conn.(*tls.Conn); ok && bundle.Revoked(conn.ConnectionState().PeerCertificates) != nil {
			conn.Close()
		}
	}}), l.stop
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
