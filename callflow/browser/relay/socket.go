package relay

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/pion/stun/v4"
	pion "github.com/pion/turn/v5"

	"github.com/conclave-voice/conclave/media/demux"
)

// maxPaths of a socket are remembered. A call has one, and another after each failover.
const maxPaths = 8

var (
	errUnsupported = errors.New("a connection gets one UDP allocation, at any port")
	errBadCheck    = errors.New("the ICE check is malformed, or one of too many")
	errNoPath      = errors.New("the peer is not a media port that has answered an ICE check")
)

// allocator is the pion.RelayAddressGenerator of a client.
type allocator struct{ client *client }

func (allocator) Validate() error { return nil }

func (allocator) AllocateListener(pion.AllocateListenerConfig) (net.Listener, net.Addr, error) {
	return nil, nil, errUnsupported
}

func (allocator) AllocateConn(pion.AllocateConnConfig) (net.Conn, error) { return nil, errUnsupported }

func (a allocator) AllocatePacketConn(want pion.AllocateListenerConfig) (net.PacketConn, net.Addr, error) {
	c := a.client
	if c.socket != nil || want.UserID == "" { // pion names no user while it searches for an even port
		return nil, nil, errUnsupported
	}
	conn, err := net.ListenUDP(want.Network, &net.UDPAddr{IP: c.own.AsSlice()})
	if err != nil {
		return nil, nil, err
	}
	c.socket = &socket{UDPConn: conn, client: c, unread: make(chan struct{})}
	c.unused.Reset(ringTimeout)
	return c.socket, conn.LocalAddr(), nil
}

// socket is a client's relayed address. pion reads it on a goroutine of its own, until that fails.
type socket struct {
	*net.UDPConn
	client  *client
	release func()        // of limits.admit; nil until a call is reached
	counted iceSession    // that the connection counts for
	unread  chan struct{} // closed when the reader has stopped

	checks recentChecks

	mu    sync.Mutex
	paths []path
}

// path leads to a media port. Behind a NAT the candidate differs from the port, and may not be reachable from here.
type path struct {
	candidate, port netip.AddrPort
	openUntil       time.Time
}

func isSTUN(b []byte, kind stun.MessageType) bool {
	return demux.IsSTUN(b) && binary.BigEndian.Uint16(b) == kind.Value()
}

func (s *socket) WriteTo(b []byte, to net.Addr) (n int, err error) {
	err = s.client.guard(func() error { n, err = s.write(b, to); return err })
	return n, err
}

func (s *socket) write(b []byte, to net.Addr) (int, error) {
	c, candidate, isCheck := s.client, addressOf(to), isSTUN(b, stun.BindingRequest)
	p, known := s.pathTo(candidate)
	if !known && isCheck {
		p, known = s.addPath(candidate)
	}
	if !known || !isCheck && c.server.config.Clock.Now().After(p.openUntil) {
		return 0, errNoPath
	}
	if isCheck && !s.checks.add(b, c.server.config.Clock.Now()) {
		return 0, errBadCheck
	}
	return s.WriteToUDPAddrPort(b, p.port)
}

func (s *socket) pathTo(candidate netip.AddrPort) (path, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range s.paths {
		if p.candidate == candidate {
			return p, true
		}
	}
	return path{}, false
}

func (s *socket) addPath(candidate netip.AddrPort) (path, bool) {
	port, found := s.client.server.find(s.client.ctx, s.client.user, candidate)
	if !found {
		return path{}, false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.paths = slices.Insert(s.paths[:min(len(s.paths), maxPaths-1)], 0, path{candidate: candidate, port: port})
	return s.paths[0], true
}

func (s *socket) ReadFrom(b []byte) (n int, _ net.Addr, err error) {
	var candidate netip.AddrPort
	err = s.client.guard(func() error { n, candidate, err = s.read(b); return err })
	if err != nil {
		s.client.end(err)
		if s.release != nil {
			s.release()
		}
		close(s.unread)
	}
	return n, net.UDPAddrFromAddrPort(candidate), err
}

// read returns the next datagram of an open path.
func (s *socket) read(b []byte) (int, netip.AddrPort, error) {
	for {
		n, from, err := s.ReadFromUDPAddrPort(b)
		if err != nil {
			return 0, from, err
		}
		session, answers := s.checks.answeredBy(b[:n])
		candidate, open := s.heard(from, answers)
		if !open {
			continue
		}
		if answers {
			err = s.reachedCall(session)
		}
		return n, candidate, err
	}
}

// heard opens a port's path if the port has answered a check.
func (s *socket) heard(port netip.AddrPort, answers bool) (candidate netip.AddrPort, open bool) {
	now := s.client.server.config.Clock.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	i := slices.IndexFunc(s.paths, func(p path) bool { return p.port == port })
	if i < 0 {
		return candidate, false
	}
	if answers {
		s.paths[i].openUntil = now.Add(consentTimeout)
	}
	return s.paths[i].candidate, now.Before(s.paths[i].openUntil)
}

// reachedCall counts the connection only now, so that credentials without a call cannot use up the limits.
// The count follows the session that keeps the connection alive. Otherwise one call could collect the connections of many ended ones.
func (s *socket) reachedCall(session iceSession) (err error) {
	c, first := s.client, s.release == nil
	c.unused.Reset(consentTimeout)
	if !first && session == s.counted {
		return nil
	}
	if !first {
		s.release()
	}
	s.release, err = c.server.limits.admit(c.user, addressOf(c.RemoteAddr()).Addr(), session)
	if err != nil {
		return fmt.Errorf("too many TURN connections: %w", err)
	}
	s.counted = session
	if first {
		c.keep()
	}
	return nil
}
