package listeners

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/pprof"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/api/acmecert"
	"github.com/conclave-voice/conclave/api/controlsocket"
	"github.com/conclave-voice/conclave/api/httpserver"
	"github.com/conclave-voice/conclave/callflow/browser/relay"
	"github.com/conclave-voice/conclave/server/component"
	"github.com/conclave-voice/conclave/server/flagvalue"
)

// System is a node's HTTP servers.
type System struct {
	Checked
	ACME        *acmecert.Manager // nil without a domain
	Sockets     *controlsocket.Server
	Connections *httpserver.Connections
	Relay       *relay.Server // shares the HTTPS port, if it is set before Serve

	api, monitoring, profiles net.Listener // the last two may be nil
	clock                     clockwork.Clock
	logger                    hclog.Logger
}

// New binds the ports. Close the system also after an error.
func New(c Checked, clock clockwork.Clock, logger hclog.Logger) (s *System, err error) {
	listen := func(flag, address string) (l net.Listener) {
		if err == nil && address != "" {
			if l, err = net.Listen("tcp", address); err != nil {
				err = flagvalue.ListenError(flag, address, err)
			}
		}
		return l
	}
	sockets := controlsocket.Config{Heartbeat: c.SocketHeartbeat, Timeout: c.SocketTimeout, Clock: clock, Logger: logger.Named("api")}
	s = &System{Checked: c, Sockets: controlsocket.NewServer(sockets), Connections: httpserver.NewConnections(),
		api: listen("--http", c.HTTP), monitoring: listen("--monitoring", c.Monitoring), profiles: listen("--profiling", c.Profiling),
		clock: clock, logger: logger.Named("http")}
	return s, err
}

// Addr returns the address of the API.
func (s *System) Addr() net.Addr { return s.api.Addr() }

// AddTo lists the components that outlast the API. monitor adds the routes of health and metrics.
func (s *System) AddTo(l *component.List, monitor func(*http.ServeMux)) {
	if s.profiles != nil {
		l.Add("profiles", s.serveProfiles)
	}
	if s.monitoring != nil {
		mux := http.NewServeMux()
		monitor(mux)
		server := httpserver.Server{Handler: mux, Connections: httpserver.NewConnections(), Logger: s.logger}
		l.Add("monitoring", func(ctx context.Context) error { return server.Run(ctx, s.monitoring) })
	}
	s.addCertificate(l)
}

// Serve serves the API and the pages until ctx is done.
func (s *System) Serve(ctx context.Context, routes http.Handler) error {
	defer s.Sockets.Close()
	server := httpserver.Server{Handler: routes, Connections: s.Connections, Proxies: s.Proxies, Logger: s.logger}
	if s.HTTPS != nil {
		server.TLS = s.tlsConfig()
	}
	if s.Relay != nil {
		server.TURN = s.Relay.Serve
	}
	return server.Run(ctx, s.api)
}

// serveProfiles serves the profiles of the Go runtime: processor time, memory, and what goroutines
// wait for. It has no access control, so it listens on an address of its own, and only if the
// operator names one.
func (s *System) serveProfiles(ctx context.Context) error {
	mux := http.NewServeMux()
	mux.HandleFunc("/debug/pprof/", pprof.Index)
	mux.HandleFunc("/debug/pprof/cmdline", pprof.Cmdline)
	mux.HandleFunc("/debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("/debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("/debug/pprof/trace", pprof.Trace)
	srv := &http.Server{Handler: mux, ReadHeaderTimeout: 10 * time.Second}
	stop := context.AfterFunc(ctx, func() { srv.Close() })
	defer stop()
	if err := srv.Serve(s.profiles); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// Close frees the ports of servers that have not run.
func (s *System) Close() error {
	for _, l := range []net.Listener{s.api, s.monitoring, s.profiles} {
		if l != nil {
			l.Close()
		}
	}
	return nil
}
