package controlsocket

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"os"
	"sync"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/internal/socket"
)

// maxReason is in characters. A close frame has room for 123 bytes (RFC 6455, section 5.5).
const maxReason = 100

// session is one socket.
type session struct {
	server    *Server
	client    Client
	handshake *http.Request
	conn      *socket.Conn

	calls        Calls
	tasks        sync.WaitGroup
	subscription *Subscription // nil: there is none. Only the reading goroutine uses it
}

// run reads commands until the socket ends. As with REST, commands still running then are cancelled.
func (s *session) run() {
	s.calls.session = s
	defer s.calls.close()
	defer s.tasks.Wait()
	ctx, cancel := context.WithCancel(context.WithValue(s.server.open, callsKey{}, &s.calls))
	defer cancel()
	defer context.AfterFunc(s.server.open, func() { s.abandon(events.ErrStopped.Error()) })()
	s.tasks.Go(func() { s.sendHeartbeats(ctx) })
	switch err := s.readCommands(ctx); {
	case ctx.Err() != nil:
		s.abandon(events.ErrStopped.Error())
	case errors.Is(err, socket.ErrClosed):
		s.conn.Close()
	case errors.Is(err, os.ErrDeadlineExceeded):
		s.abandon("inactivity timeout: no message or pong for " + s.server.config.Timeout.String())
	default:
		s.abandon(err.Error())
	}
}

func (s *session) abandon(why string) { s.conn.Abandon(problem.Truncate(why, maxReason)) }

func (s *session) readCommands(ctx context.Context) error {
	running := make(chan struct{}, commandsPerSocket)
	for {
		text, _, err := s.conn.Read()
		if err != nil {
			return err
		}
		if s.calls.receive(text) {
			continue
		}
		switch c, invalid := parseCommand(text); {
		case invalid != nil:
			s.respond(refusal(c.RequestID, invalid))
		case c.Command == commandSubscribe:
			s.subscribe(ctx, c)
		case c.Command == commandUnsubscribe:
			s.unsubscribe()
			s.respond(Response{RequestID: c.RequestID, Status: http.StatusNoContent})
		default:
			running <- struct{}{}
			endTurn, err := s.server.turns.Wait(ctx, s.client.Customer)
			if err != nil {
				return err
			}
			s.tasks.Go(func() {
				defer func() { endTurn(); <-running }()
				s.respond(s.execute(ctx, c))
			})
		}
	}
}

// execute has the API serve a command.
func (s *session) execute(ctx context.Context, c Command) Response {
	r, refused := s.client.Operations.request(ctx, s.handshake, c)
	if refused != nil {
		return refusal(c.RequestID, refused)
	}
	w := &recorder{header: http.Header{}, status: http.StatusOK}
	if contain.Do("request", s.server.config.Logger, func() error { s.client.API.ServeHTTP(w, r); return nil }) != nil {
		return refusal(c.RequestID, problem.New(http.StatusInternalServerError, "internal error; see the node's log"))
	}
	return Response{RequestID: c.RequestID, Status: w.status, Body: bytes.TrimSpace(w.body.Bytes())}
}

func (s *session) respond(r Response) {
	_ = s.conn.WriteText(r.encode()) // a failed write closes the connection, which ends the reading
}

// sendHeartbeats sends the first one at once, so that the client learns the interval.
func (s *session) sendHeartbeats(ctx context.Context) {
	config := s.server.config
	heartbeat, _ := json.Marshal(Heartbeat{Type: typeHeartbeat, Interval: config.Heartbeat.Seconds()}) // no field can fail
	ticker := config.Clock.NewTicker(config.Heartbeat)
	defer ticker.Stop()
	for s.conn.WriteText(heartbeat) == nil {
		select {
		case <-ctx.Done():
			return
		case <-ticker.Chan():
		}
		within, cancel := context.WithTimeout(ctx, config.Heartbeat/2) // a slow database must not look like a dead node
		err := s.client.Allowed(within)
		cancel()
		if err != nil {
			s.abandon(err.Error())
			return
		}
	}
}
