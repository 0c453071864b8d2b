package server

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync"
	"syscall"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/net/netutil"

	"github.com/conclave-voice/conclave/api/httpserver"
	"github.com/conclave-voice/conclave/cluster/certfile"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/server/flagvalue"
)

// startExtension is how long systemd waits after each report of a slow start. It equals TimeoutStartSec of the
// packaged unit, so the rest of the start has its full time.
const startExtension = 2 * time.Minute

// probeTimeout is how long a client may take to send its request meanwhile.
const probeTimeout = 5 * time.Second

// slowStart keeps supervisors from killing a node during a step of its start that can take minutes, such as a schema
// migration. It extends systemd's start timeout, and answers probes where the running node will.
type slowStart struct {
	flag, address string                // of the health endpoints
	https         *certfile.Certificate // nil: plain HTTP
	logger        hclog.Logger
}

func (n *Node) slowStart() slowStart {
	if n.config.Web.Monitoring != "" {
		return slowStart{"--monitoring", n.config.Web.Monitoring, nil, n.logger}
	}
	return slowStart{"--http", n.config.Web.HTTP, n.checked.web.HTTPS, n.logger}
}

// during runs step, and reports status meanwhile. The port is free again when it returns.
func (s slowStart) during(ctx context.Context, status string, step func() error) error {
	listener, err := net.Listen("tcp", s.address)
	if err != nil {
		return flagvalue.ListenError(s.flag, s.address, err)
	}
	listener = briefListener{listener.(*net.TCPListener)}
	if s.https != nil {
		listener = tls.NewListener(listener, s.https.TLSConfig())
	}
	server := &http.Server{Handler: startingHandler(status), ReadHeaderTimeout: probeTimeout, MaxHeaderBytes: httpserver.MaxHeaderBytes,
		ErrorLog: s.logger.StandardLogger(&hclog.StandardLoggerOptions{ForceLevel: hclog.Debug})}
	server.SetKeepAlivesEnabled(false)
	ctx, stop := context.WithCancel(ctx)
	var reporters sync.WaitGroup
	defer reporters.Wait()
	defer server.Close()
	defer stop()
	reporters.Go(func() { s.extendTimeout(ctx, status) })
	reporters.Go(func() {
		if err := server.Serve(netutil.LimitListener(listener, httpserver.MaxConnections)); !errors.Is(err, http.ErrServerClosed) {
			s.logger.Warn("cannot answer health probes during the start", "error", err)
		}
	})
	return step()
}

// briefListener frees its port at Close, even while a child process between fork and exec has a copy of the socket.
type briefListener struct{ *net.TCPListener }

func (l briefListener) Close() error {
	raw, err := l.SyscallConn()
	if err == nil {
		err = raw.Control(func(fd uintptr) { _ = syscall.Shutdown(int(fd), syscall.SHUT_RD) }) // at worst, the port is free later
	}
	return errors.Join(err, l.TCPListener.Close())
}

func (s slowStart) extendTimeout(ctx context.Context, status string) {
	for range pacing.Every(ctx, pacing.Real, reportEvery) { // systemd goes by real time
		notifySystemd(s.logger, fmt.Sprintf("STATUS=%s\nEXTEND_TIMEOUT_USEC=%d", status, startExtension.Microseconds()))
	}
}

// startingHandler is healthy, not ready, and refuses everything else.
func startingHandler(status string) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", func(http.ResponseWriter, *http.Request) {})
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		writeReadiness(w, readiness{Status: status, SIP: "starting", Media: "starting", Store: "starting", Journal: "starting"}, false)
	})
	mux.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "5")
		http.Error(w, "the node is starting: "+status, http.StatusServiceUnavailable)
	})
	return mux
}
