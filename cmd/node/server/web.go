package server

import (
	"context"
	"net/http"

	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/api/callback"
	"github.com/conclave-voice/conclave/api/console"
	"github.com/conclave-voice/conclave/api/httpserver"
	"github.com/conclave-voice/conclave/api/join"
	"github.com/conclave-voice/conclave/api/join/localrelay"
	"github.com/conclave-voice/conclave/api/join/prejoin"
	"github.com/conclave-voice/conclave/api/phone"
	"github.com/conclave-voice/conclave/store/replica"
)

// serveAPI serves the API and the portal until ctx is done, by HTTPS if there is a certificate.
func (n *Node) serveAPI(ctx context.Context) error {
	defer n.sockets.Close()
	connections, relays := httpserver.NewConnections(), localrelay.New(n.ports.Contains)
	defer relays.Close()
	server := httpserver.Server{Handler: n.routes(connections, relays), Connections: connections, Proxies: n.proxies,
		Logger: n.logger.Named("http")}
	if n.https != nil {
		server.TLS = n.https.TLSConfig()
	}
	return server.Run(ctx, n.web)
}

// serveMonitoring serves health and metrics at their own address.
func (n *Node) serveMonitoring(ctx context.Context) error {
	mux := http.NewServeMux()
	n.monitor(mux)
	server := httpserver.Server{Handler: mux, Connections: httpserver.NewConnections(), Logger: n.logger.Named("http")}
	return server.Run(ctx, n.monitoring)
}

// routes are the API and the web pages, and health and metrics unless they have their own address.
func (n *Node) routes(connections *httpserver.Connections, relays *localrelay.Service) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/api/", n.newAPI(connections))
	mux.Handle("GET "+console.Prefix, console.Handler())
	mux.Handle(callback.Path, callback.New(callback.Config{Phones: n.reader, Ringer: n.callbacks, Guard: n.guard, Country: n.country,
		Refusal: api.RefusesCall, Logger: n.logger.Named("callback")}))
	mux.Handle("GET /sip", n.sip)
	mux.Handle("GET "+join.Prefix, join.Handler(n.config.Failover.StandbySockets()...))
	mux.Handle(localrelay.Pattern, relays)
	local := replica.NewReader(n.store, n.replica, n.breaker).Preferring(func() bool { return true })
	mux.Handle(prejoin.Pattern, prejoin.Handler{Catalogue: local, Guard: n.guard, LinkKeys: n.links, Country: n.country, Clock: n.clock,
		Logger: n.logger.Named("prejoin")})
	mux.Handle("GET "+phone.Prefix, phone.Handler(n.config.Failover.StandbySockets()...))
	mux.Handle("GET /{$}", http.RedirectHandler(console.Prefix, http.StatusSeeOther))
	if n.monitoring == nil {
		n.monitor(mux)
	}
	return mux
}

// monitor adds health and metrics, which need no token.
func (n *Node) monitor(mux *http.ServeMux) {
	mux.HandleFunc("GET /healthz", n.serveHealth)
	mux.HandleFunc("GET /readyz", n.serveReady)
	mux.Handle("GET /metrics", promhttp.HandlerFor(n.metrics(), promhttp.HandlerOpts{}))
}
