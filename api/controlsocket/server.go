package controlsocket

import (
	"cmp"
	"context"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/internal/socket"
	"github.com/conclave-voice/conclave/store"
)

// The defaults of Config.
const (
	DefaultHeartbeat = 10 * time.Second
	DefaultTimeout   = 60 * time.Second
)

const (
	// protocol is the subprotocol that a browser offers beside its token. It fails a handshake in which the server selects none.
	protocol = "conclave.v1"
	// tokenProtocol precedes an API token in the list of subprotocols. Browsers cannot set the header Authorization.
	tokenProtocol = "bearer."
)

// Commands that run or whose responses are being written: of one socket, of one customer, and of all. Further ones are not read yet.
const commandsPerSocket, commandsPerCustomer, commandsInAll = 8, 64, 2048

// Config holds a Server's settings.
type Config struct {
	// Heartbeat is the time between heartbeat messages, and between pings. 0: DefaultHeartbeat.
	Heartbeat time.Duration
	// Timeout closes a socket whose client has sent neither a message nor a pong. 0: DefaultTimeout.
	Timeout time.Duration
	Clock   clockwork.Clock
	Logger  hclog.Logger
}

// Server owns the sockets of a node.
type Server struct {
	config   Config
	turns    *quota.Turns[store.CustomerID]
	open     context.Context
	stop     context.CancelFunc
	mu       sync.Mutex // orders the start of a session and Close
	sessions sync.WaitGroup
}

// NewServer returns a Server, which must be closed.
func NewServer(c Config) *Server {
	c.Heartbeat, c.Timeout = cmp.Or(c.Heartbeat, DefaultHeartbeat), cmp.Or(c.Timeout, DefaultTimeout)
	s := &Server{config: c, turns: quota.NewTurns[store.CustomerID](quota.Limits{
		Running: commandsInAll, RunningEach: commandsPerCustomer, WaitingEach: commandsInAll})}
	s.open, s.stop = context.WithCancel(context.Background())
	return s
}

// Close ends all sockets, and waits for their commands. http.Server.Shutdown does neither.
func (s *Server) Close() {
	s.mu.Lock()
	s.stop()
	s.mu.Unlock()
	s.sessions.Wait()
}

// Client is the authenticated sender of a handshake, and the API that it may use.
type Client struct {
	// Customer is the owner of the share that the commands count against.
	Customer store.CustomerID
	// Allowed returns an error once the credentials have ended. It is called before each heartbeat.
	Allowed    func(context.Context) error
	API        http.Handler
	Operations Operations
}

// Serve accepts a WebSocket, and returns when it has ended.
func (s *Server) Serve(w http.ResponseWriter, r *http.Request, client Client) {
	if !s.enter() {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	defer s.sessions.Done()
	conn, err := socket.AcceptWith(w, r, maxMessage,
		socket.Options{Protocol: protocol, PingEvery: s.config.Heartbeat, DeadAfter: s.config.Timeout})
	if err == nil {
		(&session{server: s, client: client, handshake: r, conn: conn}).run()
	}
}

func (s *Server) enter() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.open.Err() == nil {
		s.sessions.Add(1)
	}
	return s.open.Err() == nil
}

// TokenFromProtocol is the middleware that turns the subprotocol bearer.SECRET of a handshake into the header Authorization.
func TokenFromProtocol(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for offered := range strings.SplitSeq(strings.Join(r.Header.Values("Sec-WebSocket-Protocol"), ","), ",") {
			if secret, found := strings.CutPrefix(strings.TrimSpace(offered), tokenProtocol); found && r.Header.Get("Authorization") == "" {
				r.Header.Set("Authorization", "Bearer "+secret)
			}
		}
		next.ServeHTTP(w, r)
	})
}
