package httpserver

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/net/netutil"

	"github.com/conclave-voice/conclave/api/forwarded"
)

const (
	// MaxConnections bounds all connections of a server. Half of them may be SIP WebSockets.
	MaxConnections = 8192
	// MaxHeaderBytes allows for the cookies that browsers send for other applications on the same host.
	MaxHeaderBytes = 32 << 10
	// headerTimeout bounds a TLS handshake, and the header of a request.
	headerTimeout = 10 * time.Second
	// shutdownTimeout is how long requests may take to finish when the server stops.
	shutdownTimeout = 5 * time.Second
)

// Server is one HTTP server.
type Server struct {
	Handler     http.Handler
	Connections *Connections
	TLS         *tls.Config // nil: plain HTTP
	TURN        TURNHandler // shares the port of HTTPS; may be nil
	Proxies     forwarded.Proxies
	Logger      hclog.Logger
}

// Run serves until ctx is done, and then shuts down gracefully.
func (s Server) Run(ctx context.Context, listener net.Listener) error {
	srv := &http.Server{Handler: Recover(http.HandlerFunc(s.serve), s.Logger), TLSConfig: s.TLS,
		ReadHeaderTimeout: headerTimeout, IdleTimeout: 2 * time.Minute, MaxHeaderBytes: MaxHeaderBytes,
		// Any client can cause what net/http logs, such as failed handshakes.
		ErrorLog: s.Logger.StandardLogger(&hclog.StandardLoggerOptions{ForceLevel: hclog.Debug})}
	s.Connections.watch(srv, s.Proxies)
	listener = netutil.LimitListener(listener, MaxConnections)
	serve := srv.Serve
	if s.TLS != nil && s.TURN != nil {
		listener, srv.TLSConfig = sharePort(s, listener), nil // without a configuration, Serve offers HTTP/2
	} else if s.TLS != nil {
		serve = func(l net.Listener) error { return srv.ServeTLS(l, "", "") }
	}
	stopped := make(chan error, 1)
	stop := context.AfterFunc(ctx, func() { stopped <- s.shutDown(srv) })
	defer stop()
	if err := serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return <-stopped
}

// shutDown waits for running requests, and aborts those that take too long. A slow client is no failure of the node.
func (s Server) shutDown(srv *http.Server) error {
	within, cancel := context.WithTimeout(context.Background(), shutdownTimeout)
	defer cancel()
	if err := srv.Shutdown(within); !errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	s.Logger.Warn("aborting the HTTP requests that are still running", "after", shutdownTimeout)
	return srv.Close()
}

// serve gives the handler a request with the address and the scheme of its client.
func (s Server) serve(w http.ResponseWriter, r *http.Request) {
	resolved, err := s.Proxies.Resolve(r)
	if err != nil {
		writeProblem(w, http.StatusBadRequest, err.Error())
		return
	}
	if resolved.RemoteAddr != r.RemoteAddr {
		s.Connections.attribute(resolved)
	}
	s.Handler.ServeHTTP(w, resolved)
}
