package server

import (
	"context"
	"errors"
	"net"
	"net/http"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/net/netutil"
)

const (
	// stopHTTP is how long requests may take to end when the node stops.
	stopHTTP = 5 * time.Second
	// maxConnections bounds those of a web server, with all who have logged in. Half of them may be WebSockets of SIP.
	maxConnections = 8192
	// maxHeader bounds a request's header. A token has some 50 octets; browsers send the cookies of
	// other programs at the same host, too.
	maxHeader = 32 << 10
)

// serveAPI serves the API and the console until ctx is done, by HTTPS if there is a certificate.
func (n *Node) serveAPI(ctx context.Context) error {
	guests := newStrangers(maxStrangers)
	return n.serveWeb(ctx, n.web, n.routes(guests), guests, n.https)
}

// serveMonitoring serves health and metrics where they have an address of their own.
func (n *Node) serveMonitoring(ctx context.Context) error {
	mux := http.NewServeMux()
	n.monitor(mux)
	return n.serveWeb(ctx, n.monitoring, contained(mux, n.logger.Named("http")), newStrangers(maxStrangers), nil)
}

func (n *Node) serveWeb(ctx context.Context, at net.Listener, handler http.Handler, guests *strangers, https *certificate) error {
	srv := &http.Server{Handler: handler, ReadHeaderTimeout: 10 * time.Second, IdleTimeout: 2 * time.Minute, MaxHeaderBytes: maxHeader,
		// Whoever likes can cause what net/http logs, such as handshakes that fail.
		ErrorLog: n.logger.Named("http").StandardLogger(&hclog.StandardLoggerOptions{ForceLevel: hclog.Debug})}
	guests.watch(srv)
	serve := srv.Serve
	if https != nil {
		srv.TLSConfig = https.config()
		serve = func(l net.Listener) error { return srv.ServeTLS(l, "", "") }
	}
	stopped := make(chan error, 1)
	stop := context.AfterFunc(ctx, func() {
		within, cancel := context.WithTimeout(context.Background(), stopHTTP)
		defer cancel()
		stopped <- srv.Shutdown(within)
	})
	defer stop()
	if err := serve(netutil.LimitListener(at, maxConnections)); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return <-stopped
}
