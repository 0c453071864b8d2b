package httpserver

import (
	"context"
	"net"
	"sync"

	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/store"
)

// Connections that customers may keep open between requests, in all and each. Others are closed after the response.
const maxKeepAlives, maxKeepAlivesEach = 768, 128

// keepAlives counts those connections. One that a proxy shares between customers counts for the first of them.
type keepAlives struct {
	pool     *quota.Pool[store.CustomerID]
	releases sync.Map // of func(), by net.Conn
}

func newKeepAlives() *keepAlives {
	return &keepAlives{pool: quota.NewPool[store.CustomerID](maxKeepAlives, maxKeepAlivesEach)}
}

// keep reports whether the connection of a request may stay open.
func (k *keepAlives) keep(request context.Context, customer store.CustomerID) bool {
	c, _ := request.Value(connectionKey{}).(net.Conn)
	if _, counted := k.releases.Load(c); counted {
		return true
	}
	release, err := k.pool.Take(customer, 1)
	if err != nil {
		return false
	}
	if _, counted := k.releases.LoadOrStore(c, release); counted { // by another stream of HTTP/2
		release()
	}
	if request.Err() != nil { // under HTTP/2 the connection may have been closed already
		k.closed(c)
		return false
	}
	return true
}

// closed stops counting a connection.
func (k *keepAlives) closed(c net.Conn) {
	if release, counted := k.releases.LoadAndDelete(c); counted {
		release.(func())()
	}
}
