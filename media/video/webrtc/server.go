package webrtc

import (
	"context"
	"fmt"
	"net/netip"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/media/addresses"
	"github.com/conclave-voice/conclave/media/demux"
	"github.com/conclave-voice/conclave/media/sockets"
	"github.com/conclave-voice/conclave/media/video/sfu"
)

// Server has the video connections of a node's browsers. Create one with NewServer, and call Run.
type Server struct {
	router    *sfu.Router
	public    addresses.Public
	logger    hclog.Logger
	listeners []*listener
}

// listener is a socket with its connections.
type listener struct {
	socket *sockets.VideoSocket
	plain  [2048]byte // the packet that was decrypted last

	mu      sync.RWMutex
	byUfrag map[string]*Conn
	byAddr  map[netip.AddrPort]*Conn
}

// NewServer returns a server at one or more sockets.
func NewServer(router *sfu.Router, at []*sockets.VideoSocket, public addresses.Public, logger hclog.Logger) *Server {
	s := &Server{router: router, public: public, logger: logger}
	for _, socket := range at {
		s.listeners = append(s.listeners, &listener{socket: socket, byUfrag: map[string]*Conn{}, byAddr: map[netip.AddrPort]*Conn{}})
	}
	return s
}

// Run receives until ctx is done, and then closes the sockets.
func (s *Server) Run(ctx context.Context) error {
	var readers errgroup.Group
	for _, l := range s.listeners {
		readers.Go(func() error {
			defer context.AfterFunc(ctx, func() { l.socket.Close() })()
			return l.socket.Serve(func(b []byte, from netip.AddrPort, age time.Duration) {
				_ = contain.Do("video", s.logger, func() error { l.receive(b, from, age); return nil })
			})
		})
	}
	return readers.Wait()
}

// Browser is the other end of a connection.
type Browser struct {
	Offer string
	Host  netip.Addr // the source of its signalling
	Local netip.Addr // the node's address that its audio uses
	// Changed is as in sfu.PeerConfig.
	Changed func()
}

// Accept answers an offer. Close the connection.
func (s *Server) Accept(b Browser) (_ *Conn, answer string, _ error) {
	n, err := negotiate(b.Offer)
	if err != nil {
		return nil, "", fmt.Errorf("negotiate video: %w", err)
	}
	l := s.leastUsed(b.Local)
	c := newConn(l, s.logger)
	at := l.socket.Addr()
	answer = n.answer(netip.AddrPortFrom(s.public.Advertised(at.Addr(), b.Host), at.Port()), c.channel)
	n.peer.Transport, n.peer.Changed = c, b.Changed
	c.Peer = s.router.NewPeer(n.peer)
	if err := c.open(n.keys); err != nil {
		c.Close()
		return nil, "", fmt.Errorf("start DTLS for video: %w", err)
	}
	return c, answer, nil
}

// leastUsed prefers the sockets at an address.
func (s *Server) leastUsed(local netip.Addr) *listener {
	best, fewest := s.listeners[0], -1
	for _, l := range s.listeners {
		l.mu.RLock()
		n := len(l.byUfrag)
		l.mu.RUnlock()
		if l.socket.Addr().Addr() == local && (fewest < 0 || n < fewest) {
			best, fewest = l, n
		}
	}
	return best
}

// receive takes DTLS and SRTP only from addresses that have passed a connectivity check.
func (l *listener) receive(b []byte, from netip.AddrPort, age time.Duration) {
	l.mu.RLock()
	c := l.byAddr[from]
	if demux.IsSTUN(b) {
		c = l.byUfrag[demux.Ufrag(b)]
	}
	l.mu.RUnlock()
	if c == nil {
		return
	}
	switch plain := c.decrypt(b, from); {
	case plain == nil:
	case sockets.IsRTCP(b):
		c.Peer.ReceiveRTCP(plain)
	default:
		c.Peer.ReceiveRTP(plain, age)
	}
}
