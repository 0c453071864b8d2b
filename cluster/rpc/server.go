package rpc

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"reflect"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/cluster/certs"
)

const (
	// maxBody bounds a request and a response, in bytes.
	maxBody = 1 << 20
	// maxCalls bounds the concurrent RPCs from one node.
	maxCalls = 512
	// stopTime bounds the wait for running RPCs at shutdown.
	stopTime = 5 * time.Second
	// timeoutHeader carries the client's timeout in milliseconds.
	timeoutHeader = "Conclave-Timeout"
	prefix        = "/rpc/"
	pingPath      = "/ping"
	idleTime      = 90 * time.Second
)

// Server serves RPCs from other nodes. Create one with NewServer, add methods with Handle, and Run it.
type Server struct {
	// Admit may refuse a node, to which this one then appears unreachable. Set it before Run. It may be nil.
	Admit certs.Check
	// Reconnected is told of a site whose node has found its connections to this site dead. Set it before Run. It may be nil.
	Reconnected func(site string)

	codes     Codes
	logger    hclog.Logger
	methods   map[string]method
	bundle    *certs.Bundle // while it runs
	served    atomic.Uint64
	histories sync.Map // by node: *history

	mu    sync.Mutex
	calls map[certs.Identity]int // being served
}

type method struct {
	Signature
	serve func(ctx context.Context, peer certs.Identity, body []byte) (any, error)
}

// Signature has the types that a method's JSON is encoded from.
type Signature struct{ Request, Response reflect.Type }

// Signatures lists the server's methods by name, so that a test can freeze the wire format of all of them.
func (s *Server) Signatures() map[string]Signature {
	all := map[string]Signature{}
	for name, m := range s.methods {
		all[name] = m.Signature
	}
	return all
}

// NewServer returns a server without methods.
func NewServer(codes Codes, logger hclog.Logger) *Server {
	return &Server{codes: codes, logger: logger, methods: map[string]method{}, calls: map[certs.Identity]int{}}
}

// Handle adds a method, and must be called before Run. do may be called concurrently.
func Handle[Req, Resp any](s *Server, name string, do func(ctx context.Context, peer certs.Identity, req Req) (Resp, error)) {
	serve := func(ctx context.Context, peer certs.Identity, body []byte) (any, error) {
		var req Req
		if err := json.Unmarshal(body, &req); err != nil {
			return nil, fmt.Errorf("reading the request: %w", err)
		}
		return do(ctx, peer, req)
	}
	s.methods[name] = method{Signature{reflect.TypeFor[Req](), reflect.TypeFor[Resp]()}, serve}
}

// Receive is [Handle] for a method whose response is empty.
func Receive[Req any](s *Server, name string, do func(ctx context.Context, peer certs.Identity, req Req) error) {
	Handle(s, name, func(ctx context.Context, peer certs.Identity, req Req) (struct{}, error) {
		return struct{}{}, do(ctx, peer, req)
	})
}

// Run serves RPCs with the identity of bundle until ctx is done, and then gives those in flight a few seconds to finish. It closes
// the listener.
func (s *Server) Run(ctx context.Context, l net.Listener, bundle *certs.Bundle) error {
	s.bundle = bundle
	config := bundle.ServerTLS(bundle.AnyNode())
	config.NextProtos = []string{"h2"}
	verify := config.VerifyConnection
	config.VerifyConnection = func(state tls.ConnectionState) error {
		if err := verify(state); !errors.Is(err, certs.ErrRevoked) {
			return err
		}
		return nil // ServeHTTP reports that to it, and serves nothing else
	}
	protocols := new(http.Protocols)
	protocols.SetHTTP2(true)
	srv := &http.Server{Handler: s, TLSConfig: config, Protocols: protocols, ReadHeaderTimeout: stopTime, IdleTimeout: idleTime,
		HTTP2:    &http.HTTP2Config{SendPingTimeout: pingAfter, PingTimeout: pingTime, MaxConcurrentStreams: 2 * maxCalls},
		ErrorLog: s.logger.StandardLogger(&hclog.StandardLoggerOptions{ForceLevel: hclog.Debug})}
	stopped := make(chan error, 1)
	stop := context.AfterFunc(ctx, func() {
		within, cancel := context.WithTimeout(context.Background(), stopTime)
		defer cancel()
		if err := srv.Shutdown(within); err != nil {
			_ = srv.Close() // aborts the remaining RPCs
		}
		stopped <- nil
	})
	defer stop()
	if err := srv.ServeTLS(l, "", ""); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("serving other nodes: %w", err)
	}
	return <-stopped
}

// Served returns the number of requests so far, including pings.
func (s *Server) Served() uint64 { return s.served.Load() }

// ServeHTTP serves one RPC.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.served.Add(1)
	peer, err := certs.PeerOf(*r.TLS)
	if err != nil { // the TLS configuration accepts no such peer
		s.send(w, s.failed(err))
		return
	}
	if err := s.bundle.Revoked(r.TLS.PeerCertificates); err != nil {
		w.Header().Set("Connection", "close")
		s.send(w, failure{Code: codeRevoked, Message: err.Error(), Lists: s.bundle.Lists().PEM()}.response())
		return
	}
	if s.Admit != nil {
		if err := s.Admit(peer); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
	}
	if s.Reconnected != nil && r.Header.Get(reconnectedHeader) != "" {
		s.Reconnected(peer.Site)
	}
	id, err := strconv.ParseUint(r.Header.Get(idHeader), 16, 64)
	if err != nil { // it will not be repeated
		s.send(w, s.respond(r, peer, r.URL.Path))
		return
	}
	h := s.historyOf(peer)
	w.Header().Set(generationHeader, h.generation())
	path := strings.TrimPrefix(r.URL.Path, repeatPrefix)
	s.send(w, h.once(r.Context(), id, r.Header.Get(generationHeader), func() response { return s.respond(r, peer, path) }))
}

// response is the encoded result of an RPC.
type response struct {
	status int
	body   []byte
}

func (s *Server) respond(r *http.Request, peer certs.Identity, path string) response {
	if path == pingPath {
		return response{status: http.StatusNoContent}
	}
	if !s.enter(peer) {
		return s.failed(ErrBusy)
	}
	defer s.leave(peer)
	answer, err := s.serve(r, peer, strings.TrimPrefix(path, prefix))
	if err != nil {
		return s.failed(err)
	}
	body, err := json.Marshal(answer)
	if err != nil {
		return s.failed(fmt.Errorf("encoding the response: %w", err))
	}
	return response{http.StatusOK, body}
}

func (s *Server) serve(r *http.Request, peer certs.Identity, name string) (any, error) {
	do := s.methods[name].serve
	if do == nil {
		return nil, fmt.Errorf("%s: %w", name, ErrNoMethod)
	}
	ctx := WithToken(r.Context(), r.Header.Get(tokenHeader))
	if ms, err := strconv.ParseInt(r.Header.Get(timeoutHeader), 10, 64); err == nil {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Duration(ms)*time.Millisecond)
		defer cancel()
	}
	body, err := io.ReadAll(http.MaxBytesReader(nil, r.Body, maxBody))
	if err != nil {
		return nil, fmt.Errorf("reading the request: %w", err)
	}
	return do(ctx, peer, body)
}

func (s *Server) failed(err error) response {
	return failure{Code: s.codes.of(err), Message: err.Error()}.response()
}

// response encodes an error. The HTTP status only marks it as one.
func (f failure) response() response {
	body, _ := json.Marshal(f) // strings and bytes never fail
	return response{http.StatusUnprocessableEntity, body}
}

func (s *Server) send(w http.ResponseWriter, r response) {
	if r.body == nil {
		w.WriteHeader(r.status)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(r.status)
	if _, err := w.Write(r.body); err != nil {
		s.logger.Debug("failed to send an RPC response", "error", err)
	}
}

func (s *Server) enter(peer certs.Identity) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.calls[peer] >= maxCalls {
		return false
	}
	s.calls[peer]++
	return true
}

func (s *Server) leave(peer certs.Identity) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.calls[peer]--
	if s.calls[peer] == 0 {
		delete(s.calls, peer)
	}
}
