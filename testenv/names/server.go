package names

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"sync/atomic"

	"golang.org/x/net/dns/dnsmessage"
)

// Mode is how a server responds.
type Mode int32

const (
	Healthy Mode = iota
	Failed       // each query fails (SERVFAIL)
	Silent       // no responses
)

// ttl is in seconds. 0 disables caching.
const ttl = 0

// Server answers queries for IPv4 addresses. Unknown names do not exist.
type Server struct {
	conn  *net.UDPConn
	hosts map[string]netip.Addr
	mode  atomic.Int32
	ended chan error
}

// Serve answers queries on conn, and closes it at the end. Host names are in lower case, without a trailing dot.
func Serve(conn *net.UDPConn, hosts map[string]netip.Addr) *Server {
	s := &Server{conn: conn, hosts: hosts, ended: make(chan error, 1)}
	go func() { s.ended <- s.run() }()
	return s
}

// SetMode changes how later queries are answered.
func (s *Server) SetMode(m Mode) { s.mode.Store(int32(m)) }

// Close stops the server and waits for it.
func (s *Server) Close() error {
	err := s.conn.Close()
	return errors.Join(err, <-s.ended)
}

func (s *Server) run() error {
	buf := make([]byte, 512) // RFC 1035 section 2.3.4
	for {
		n, from, err := s.conn.ReadFromUDPAddrPort(buf)
		if errors.Is(err, net.ErrClosed) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("answer questions for names: %w", err)
		}
		if answer, ok := s.answer(buf[:n]); ok {
			_, _ = s.conn.WriteToUDPAddrPort(answer, from) // the client may have gone
		}
	}
}

// answer returns the response, or false if none is to be sent.
func (s *Server) answer(query []byte) ([]byte, bool) {
	var m dnsmessage.Message
	mode := Mode(s.mode.Load())
	if mode == Silent || m.Unpack(query) != nil || len(m.Questions) != 1 {
		return nil, false
	}
	q := m.Questions[0]
	host, known := s.hosts[strings.ToLower(strings.TrimSuffix(q.Name.String(), "."))]
	m.Response, m.RecursionAvailable, m.Additionals = true, true, nil
	switch {
	case mode == Failed:
		m.RCode = dnsmessage.RCodeServerFailure
	case !known:
		m.RCode = dnsmessage.RCodeNameError
	case q.Type == dnsmessage.TypeA:
		m.Answers = []dnsmessage.Resource{{Header: dnsmessage.ResourceHeader{Name: q.Name, Class: q.Class, TTL: ttl}, Body: &dnsmessage.AResource{A: host.As4()}}}
	}
	packed, err := m.Pack()
	return packed, err == nil
}
