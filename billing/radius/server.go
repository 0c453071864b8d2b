package radius

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	wire "layeh.com/radius"

	"github.com/conclave-voice/conclave/internal/pacing"
)

// server is one RADIUS server.
type server struct {
	Server
	firstWait, rest time.Duration
	sends           int
	clock           clockwork.Clock
	logger          hclog.Logger
	ports           []*port
	free            chan identifier // FIFO

	mu     sync.Mutex
	health health
}

func newServer(s Server, c Config, clock clockwork.Clock, logger hclog.Logger) (*server, error) {
	n := &server{Server: s, firstWait: c.FirstWait, rest: c.Rest, sends: c.Sends, clock: clock, logger: logger,
		free: make(chan identifier, c.Ports*identifiers)}
	for range c.Ports {
		p, err := open(c.Local, s.Address)
		if err != nil {
			return nil, errors.Join(err, n.close())
		}
		n.ports = append(n.ports, p)
	}
	for value := range identifiers { // neighbours from different ports
		for _, p := range n.ports {
			n.free <- identifier{p, byte(value)}
		}
	}
	return n, nil
}

func (s *server) close() error {
	var errs []error
	for _, p := range s.ports {
		errs = append(errs, p.conn.Close())
	}
	return errors.Join(errs...)
}

// take reports whether a request may go to the server: see health.take.
func (s *server) take() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.health.take(s.clock.Now())
}

func (s *server) resting() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !s.health.downUntil.IsZero()
}

// request builds a packet, whose content is hidden with the server's secret.
type request func(secret Secret) (*wire.Packet, error)

// ask sends a request until it is answered or the retransmissions run out, and updates the server's health. It returns ErrNoAnswer, or the
// error of building the request.
func (s *server) ask(ctx context.Context, r request) (*wire.Packet, error) {
	began := s.clock.Now()
	answer, err := s.exchange(ctx, r, s.sends)
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.clock.Now()
	switch {
	case err == nil:
		s.health.answer(now)
	// An early hangup does not count against the server; a long wait does.
	case !errors.Is(err, ErrNoAnswer) || ctx.Err() != nil && now.Sub(began) < s.firstWait:
		s.health.unknown()
	case s.health.silence(began, now, s.rest):
		s.logger.Warn("RADIUS server timeout; marked down for a while", "server", s.Address, "error", err)
	}
	return answer, err
}

// exchange sends one request and returns its response.
func (s *server) exchange(ctx context.Context, r request, sends int) (*wire.Packet, error) {
	packet, err := r(s.Secret)
	if err != nil {
		return nil, err
	}
	var id identifier
	select {
	case id = <-s.free:
	case <-ctx.Done():
		return nil, s.silent(ctx.Err())
	}
	defer func() { s.free <- id }()
	packet.Identifier = id.value
	datagram, err := encode(packet)
	if err != nil {
		return nil, fmt.Errorf("encode a %v: %w", packet.Code, err)
	}
	answers := id.expect()
	defer id.forget()

	var wait time.Duration
	var wrong error // a bad response or a send error
	for range sends {
		if err := id.send(datagram); err != nil {
			wrong = err
		}
		wait = nextWait(wait, s.firstWait, rand.Float64()*0.2-0.1)
		answer, err := s.await(ctx, answers, datagram, wait)
		if answer != nil {
			return answer, nil
		}
		if err != nil {
			wrong = err
		}
		if ctx.Err() != nil {
			return nil, s.silent(also(ctx.Err(), wrong))
		}
	}
	return nil, s.silent(wrong)
}

// await waits for an authentic response, and returns nil on timeout. The error describes the last invalid one.
func (s *server) await(ctx context.Context, answers <-chan []byte, request []byte, wait time.Duration) (p *wire.Packet, wrong error) {
	timeout := s.clock.NewTimer(wait)
	defer timeout.Stop()
	for {
		select {
		case b := <-answers:
			p, err := decode(b, request, []byte(s.Secret), s.Unsigned)
			if err == nil {
				return p, nil
			}
			wrong = fmt.Errorf("a response arrived, but %w", err)
		case <-timeout.Chan():
			return nil, wrong
		case <-ctx.Done():
			return nil, wrong
		}
	}
}

// silent is the error for a request that was not answered.
func (s *server) silent(why error) error {
	if why == nil {
		why = errors.New("it is down, does not know this node, or has a different secret")
	}
	return fmt.Errorf("%w: %v: %w", ErrNoAnswer, s.Address, why)
}

// watch probes the server while it is marked down, until ctx is done, and calls back when it recovers.
func (s *server) watch(ctx context.Context, back func()) {
	for {
		pause := s.rest / 3
		if !pacing.Sleep(ctx, s.clock, pause-rand.N(pause/5+1)) {
			return
		}
		if !s.resting() {
			continue
		}
		// No retransmission (RFC 5997): each probe is a new request.
		_, err := s.exchange(ctx, func(secret Secret) (*wire.Packet, error) {
			return wire.New(wire.CodeStatusServer, []byte(secret)), nil
		}, 1)
		if err != nil {
			continue
		}
		s.mu.Lock()
		s.health.revive()
		s.mu.Unlock()
		s.logger.Info("RADIUS server is up again", "server", s.Address)
		back()
	}
}
