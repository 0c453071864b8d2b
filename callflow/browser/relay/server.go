package relay

import (
	"context"
	"io"
	"net"
	"net/netip"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"github.com/pion/logging"
	pion "github.com/pion/turn/v5"

	"github.com/conclave-voice/conclave/callflow/browser/turn"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/media/sockets"
)

const (
	realm = "conclave"
	// A caller may have other nodes searched for lookupBurst candidates, and then for one in each lookupInterval.
	lookupBurst, lookupInterval = 32, time.Second
)

// Config is what a Server depends on.
type Config struct {
	Keys  turn.Keys
	Ports *sockets.Ports
	// Elsewhere is Site.Find, or nil on a single node.
	Elsewhere func(ctx context.Context, candidate netip.AddrPort) (netip.AddrPort, bool)
	Clock     clockwork.Clock
	Logger    hclog.Logger
}

// Server is safe for concurrent use.
type Server struct {
	config  Config
	limits  limits
	lookups *quota.RateLimiter[turn.User]
}

// New returns the server of a node.
func New(c Config) *Server {
	return &Server{
		config:  c,
		limits:  newLimits(),
		lookups: quota.NewRateLimiter[turn.User](lookupInterval, lookupBurst),
	}
}

// Connections returns the number of connections that have reached a call.
func (s *Server) Connections() int { return s.limits.customers.Used() }

// Serve serves a connection until it ends or ctx is done. It calls keep once the connection counts towards the server's own limits.
func (s *Server) Serve(ctx context.Context, conn net.Conn, keep func()) {
	c := newClient(ctx, s, conn, keep)
	defer c.close()
	// The callbacks of a shared pion server would not tell which connection they are about.
	_, err := pion.NewServer(pion.ServerConfig{
		Realm: realm, AuthHandler: c.authenticate,
		PacketConnConfigs: []pion.PacketConnConfig{{PacketConn: c, RelayAddressGenerator: allocator{c}, PermissionHandler: c.permit}},
		LoggerFactory:     &logging.DefaultLoggerFactory{Writer: io.Discard}, // any client can cause what it logs
	})
	if err != nil {
		s.config.Logger.Error("cannot serve a TURN connection", "error", err)
		return
	}
	<-c.ctx.Done()
	conn.Close()
	<-c.unread
	s.config.Logger.Debug("TURN connection ended", "client", conn.RemoteAddr(), "reason", context.Cause(c.ctx))
}

// find returns the media port that is advertised as a candidate.
func (s *Server) find(ctx context.Context, by turn.User, candidate netip.AddrPort) (netip.AddrPort, bool) {
	port, found := s.config.Ports.Behind(candidate)
	if found || s.config.Elsewhere == nil || !s.lookups.Allow(by, s.config.Clock.Now()) {
		return port, found
	}
	return s.config.Elsewhere(ctx, candidate)
}
