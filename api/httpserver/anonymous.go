package httpserver

import (
	"container/list"
	"context"
	"net"
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"

	"github.com/conclave-voice/conclave/api/forwarded"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/store"
)

// maxAnonymous bounds the connections on which no request has been authenticated.
const maxAnonymous = 512

// Connections tracks the connections of one server. Unauthenticated ones are bounded, but no new one is refused: the one
// that has been idle longest is closed instead. So clients that only hold connections cannot lock an operator out.
type Connections struct {
	limit      int
	keepAlives *keepAlives
	unused     sync.Map // the set of net.Conn that have not had a request yet
	stopping   atomic.Bool

	mu    sync.Mutex
	order list.List // of anonymous, the longest idle first
	at    map[net.Conn]*list.Element
	from  map[netip.Prefix]int // connections per network
}

type anonymous struct {
	conn net.Conn
	from netip.Prefix
}

// NewConnections returns a tracker for one server.
func NewConnections() *Connections { return newConnections(maxAnonymous) }

func newConnections(limit int) *Connections {
	return &Connections{limit: limit, keepAlives: newKeepAlives(),
		at: map[net.Conn]*list.Element{}, from: map[netip.Prefix]int{}}
}

type connectionKey struct{}

// watch installs the hooks by which a server reports its connections.
func (s *Connections) watch(srv *http.Server, proxies forwarded.Proxies) {
	srv.ConnContext = func(ctx context.Context, c net.Conn) context.Context {
		peer := addressOf(c.RemoteAddr().String())
		s.enter(c, quota.Network(peer), proxies.Contains(peer))
		return context.WithValue(ctx, connectionKey{}, c)
	}
	srv.ConnState = func(c net.Conn, state http.ConnState) {
		s.unused.Delete(c)
		switch state {
		case http.StateNew:
			s.unused.Store(c, nil)
			if s.stopping.Load() { // it was accepted just before the listener closed
				abort(c)
			}
		case http.StateIdle:
			s.touch(c)
		case http.StateClosed, http.StateHijacked:
			s.leave(c)
			s.keepAlives.closed(c)
		}
	}
	srv.RegisterOnShutdown(s.closeUnused)
}

// closeUnused closes the connections that clients have opened in advance, as browsers do. A shutdown would wait for them.
func (s *Connections) closeUnused() {
	s.stopping.Store(true)
	for c := range s.unused.Range {
		abort(c.(net.Conn))
	}
}

// Authenticated exempts the connection of a request from eviction.
func (s *Connections) Authenticated(request context.Context) {
	if c, ok := request.Value(connectionKey{}).(net.Conn); ok {
		s.leave(c)
	}
}

// KeepAlive reports whether a customer may keep the connection of a request open.
func (s *Connections) KeepAlive(request context.Context, customer store.CustomerID) bool {
	return s.keepAlives.keep(request, customer)
}

func (s *Connections) enter(c net.Conn, from netip.Prefix, proxy bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.order.Len() >= s.limit {
		victim, suspect := s.order.Front(), from
		if proxy { // its client is not known before the first request
			suspect = s.busiest()
		}
		if s.from[suspect] > s.limit/8 { // a network with many connections evicts its own
			for victim.Value.(anonymous).from != suspect {
				victim = victim.Next()
			}
		}
		conn := victim.Value.(anonymous).conn
		s.remove(conn)
		abort(conn)
	}
	s.add(c, from)
}

// add tracks a connection. The caller holds mu.
func (s *Connections) add(c net.Conn, from netip.Prefix) {
	s.at[c] = s.order.PushBack(anonymous{c, from})
	s.from[from]++
}

// busiest returns the network with the most connections. The caller holds mu.
func (s *Connections) busiest() (busiest netip.Prefix) {
	for network, n := range s.from {
		if n > s.from[busiest] {
			busiest = network
		}
	}
	return busiest
}

// attribute counts a proxy's connection for the client of its current request.
func (s *Connections) attribute(r *http.Request) {
	c, _ := r.Context().Value(connectionKey{}).(net.Conn)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.at[c] != nil {
		s.remove(c)
		s.add(c, quota.Network(addressOf(r.RemoteAddr)))
	}
}

func (s *Connections) touch(c net.Conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if e := s.at[c]; e != nil {
		s.order.MoveToBack(e)
	}
}

func (s *Connections) leave(c net.Conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.remove(c)
}

// remove forgets a connection, if it is tracked. The caller holds mu.
func (s *Connections) remove(c net.Conn) {
	e := s.at[c]
	if e == nil {
		return
	}
	delete(s.at, c)
	from := s.order.Remove(e).(anonymous).from
	s.from[from]--
	if s.from[from] == 0 {
		delete(s.from, from)
	}
}

// abort skips the TLS close_notify, which would wait for a peer that does not read.
func abort(c net.Conn) {
	if t, ok := c.(interface{ NetConn() net.Conn }); ok {
		c = t.NetConn()
	}
	c.Close()
}

// addressOf returns the address in HOST:PORT, or the zero value.
func addressOf(hostPort string) netip.Addr {
	at, _ := netip.ParseAddrPort(hostPort)
	return at.Addr().Unmap().WithZone("")
}
