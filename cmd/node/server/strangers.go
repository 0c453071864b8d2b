package server

import (
	linked "container/list"
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"net/netip"
	"sync"
)

// maxStrangers is how many connections there may be on which nobody has logged in.
const maxStrangers = 512

// strangers are the connections of a web server on which nobody has logged in. They are bounded, and
// nobody who comes is refused: the one that has been silent for longest makes room. So those who only
// hold connections cannot keep an operator out.
type strangers struct {
	most int
	kept *keepAlives // the connections that customers have logged in on

	mu    sync.Mutex
	order linked.List // of stranger: the one that has been silent for longest is in front
	at    map[net.Conn]*linked.Element
	from  map[netip.Prefix]int // how many a network has
}

type stranger struct {
	conn net.Conn
	from netip.Prefix
}

func newStrangers(most int) *strangers {
	return &strangers{most: most, kept: newKeepAlives(), at: map[net.Conn]*linked.Element{}, from: map[netip.Prefix]int{}}
}

type connectionKey struct{}

// watch has a server tell of its connections.
func (s *strangers) watch(srv *http.Server) {
	srv.ConnContext = func(ctx context.Context, c net.Conn) context.Context {
		s.enter(c)
		return context.WithValue(ctx, connectionKey{}, c)
	}
	srv.ConnState = func(c net.Conn, state http.ConnState) {
		switch state {
		case http.StateIdle:
			s.heard(c)
		case http.StateClosed, http.StateHijacked:
			s.leave(c)
			s.kept.closed(c)
		}
	}
}

// loggedIn takes the connection of a request out: who sent it is known.
func (s *strangers) loggedIn(request context.Context) {
	if c, ok := request.Value(connectionKey{}).(net.Conn); ok {
		s.leave(c)
	}
}

func (s *strangers) enter(c net.Conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	from := networkOf(c)
	if s.order.Len() >= s.most {
		goes := s.order.Front()
		if s.from[from] > s.most/8 { // who has many makes room for itself
			for goes.Value.(stranger).from != from {
				goes = goes.Next()
			}
		}
		conn := goes.Value.(stranger).conn
		s.remove(conn)
		hangUp(conn)
	}
	s.at[c] = s.order.PushBack(stranger{c, from})
	s.from[from]++
}

func (s *strangers) heard(c net.Conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if e := s.at[c]; e != nil {
		s.order.MoveToBack(e)
	}
}

func (s *strangers) leave(c net.Conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.remove(c)
}

// remove forgets a connection, if it is there. The lock is held.
func (s *strangers) remove(c net.Conn) {
	e := s.at[c]
	if e == nil {
		return
	}
	delete(s.at, c)
	from := s.order.Remove(e).(stranger).from
	if s.from[from]--; s.from[from] == 0 {
		delete(s.from, from)
	}
}

// hangUp does not wait for a peer that reads nothing, as TLS does to say goodbye.
func hangUp(c net.Conn) {
	if t, ok := c.(*tls.Conn); ok {
		c = t.NetConn()
	}
	c.Close()
}

// networkOf is whom a connection is counted by: an IPv4 address, or the network of one IPv6 customer.
func networkOf(c net.Conn) netip.Prefix {
	at, err := netip.ParseAddrPort(c.RemoteAddr().String())
	if err != nil {
		return netip.Prefix{}
	}
	bits := 32
	if !at.Addr().Unmap().Is4() {
		bits = 64
	}
	network, _ := at.Addr().Unmap().WithZone("").Prefix(bits) // it has as many
	return network
}
