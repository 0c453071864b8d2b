package server

import (
	"context"
	"net/http"

	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/conclave-voice/conclave/api/callcontrol"
	"github.com/conclave-voice/conclave/office/provisioning"
	"github.com/conclave-voice/conclave/store/replica"
	"github.com/conclave-voice/conclave/web/callback"
	"github.com/conclave-voice/conclave/web/meeting"
	"github.com/conclave-voice/conclave/web/portal"
	"github.com/conclave-voice/conclave/web/softphone"
	"github.com/conclave-voice/conclave/web/watch"
)

// serveAPI serves the API and the web pages, and health and metrics unless they have their own address.
func (n *Node) serveAPI(ctx context.Context) error {
	relays := meeting.NewLocalRelays(n.audio.Ports.Contains)
	defer relays.Close()
	mux := http.NewServeMux()
	mux.Handle("/api/", n.newAPI())
	mux.Handle("GET "+portal.Prefix, portal.Handler())
	mux.Handle("GET "+watch.Prefix, watch.Handler())
	mux.Handle(callback.Path, callback.New(callback.Config{Phones: n.storage.Reader, Ringer: n.callbacks, Guard: n.guard,
		Country: n.checked.country,
		Refusal: callcontrol.RefusesCall, Logger: n.logger.Named("callback")}))
	mux.Handle("GET /sip", n.sip)
	mux.Handle("GET "+meeting.Prefix, meeting.Handler(n.config.Failover.StandbySockets()...))
	mux.Handle(meeting.LocalRelayPattern, relays)
	local := replica.NewReader(n.storage.Store, n.storage.Replica, n.storage.Breaker).Preferring(func() bool { return true })
	mux.Handle("GET "+provisioning.Prefix, n.deviceFiles(local))
	mux.Handle(meeting.PrejoinPattern, meeting.Prejoin{Catalogue: local, Guard: n.guard, LinkKeys: n.links, Country: n.checked.country,
		Conferences: n.calls.Focus, Clock: n.clock, Logger: n.logger.Named("prejoin")})
	meeting.ChatFiles{Files: n.calls.ChatFiles, Connections: n.web.Connections, Logger: n.logger.Named("chat")}.AddTo(ctx, mux)
	mux.Handle("GET "+softphone.Prefix, softphone.Handler(n.config.Failover.StandbySockets()...))
	mux.Handle(softphone.ManifestPattern, softphone.Manifest{Brands: local})
	mux.Handle(softphone.VisitorTURNPattern, softphone.VisitorTURN(n.calls.Browsers.VisitorTURN))
	mux.Handle("GET /{$}", http.RedirectHandler(portal.Prefix, http.StatusSeeOther))
	if n.web.Monitoring == "" {
		n.monitor(mux)
	}
	return n.web.Serve(ctx, mux)
}

// monitor adds health and metrics, which need no token.
func (n *Node) monitor(mux *http.ServeMux) {
	mux.HandleFunc("GET /healthz", n.serveHealth)
	mux.HandleFunc("GET /readyz", n.serveReady)
	mux.Handle("GET /metrics", promhttp.HandlerFor(n.metrics(), promhttp.HandlerOpts{}))
}
