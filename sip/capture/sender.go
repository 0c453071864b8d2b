package capture

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/sip/capture/siptext"
)

const (
	// maxWaiting bounds the queued packets. Further ones are dropped and counted, so that signaling never blocks.
	maxWaiting = 4096
	// retry is the delay before the server's name is resolved again, after the lookup or sending has failed.
	retry = 10 * time.Second
	// lookupTime is the timeout of the DNS lookup.
	lookupTime = 5 * time.Second
)

// Config configures a Sender.
type Config struct {
	Server string // HOST:PORT of the capture server, by UDP
	Agent  uint32 // the capture agent's number, which the server shows
	Key    string // required by the server; empty: none
	Node   string // the node's name
	Clock  clockwork.Clock
	Logger hclog.Logger
	// Correlation returns the Call-ID of a call's first leg for a message of a later leg, or else "". It may be nil, and must not block.
	Correlation func(raw []byte) string
}

// Sender sends copies of SIP messages. Make one with New; call Run.
type Sender struct {
	config        Config
	queue         chan packet
	sent, dropped atomic.Uint64
}

// New makes a sender. It sends nothing before Run.
func New(c Config) *Sender { return &Sender{config: c, queue: make(chan packet, maxWaiting)} }

// Message queues a copy of a SIP message that was received or is about to be sent. It does not block.
func (s *Sender) Message(network string, from, to netip.AddrPort, raw []byte) {
	p := packet{at: s.config.Clock.Now(), tcp: network != "UDP", from: from, to: to, raw: siptext.Masked(raw)}
	if s.config.Correlation != nil {
		p.correlation = s.config.Correlation(raw)
	}
	select {
	case s.queue <- p:
	default:
		s.dropped.Add(1)
	}
}

// Sent returns the number of messages sent to the server, and Dropped the number discarded.
func (s *Sender) Sent() uint64    { return s.sent.Load() }
func (s *Sender) Dropped() uint64 { return s.dropped.Load() }

// Run sends until ctx is done. It retries a failed lookup of the server.
func (s *Sender) Run(ctx context.Context) error {
	for ctx.Err() == nil {
		conn, err := s.dial(ctx)
		if err == nil {
			err = s.feed(ctx, conn)
			conn.Close()
		}
		if err != nil && ctx.Err() == nil {
			s.config.Logger.Warn("sending SIP to the capture server failed: check its address", "server", s.config.Server, "error", err,
				"again_in", retry)
			s.discard(ctx, retry)
		}
	}
	return nil
}

func (s *Sender) dial(ctx context.Context) (net.Conn, error) {
	dialer := net.Dialer{Timeout: lookupTime}
	return dialer.DialContext(ctx, "udp", s.config.Server)
}

// feed sends queued messages until ctx is done. It continues after a refused datagram, because the server may be starting, but stops if
// nothing can be sent at all.
func (s *Sender) feed(ctx context.Context, conn net.Conn) error {
	failures := 0
	for {
		select {
		case <-ctx.Done():
			s.flush(conn)
			return nil
		case p := <-s.queue:
			if _, err := conn.Write(s.encode(p)); err != nil {
				s.dropped.Add(1)
				failures++
				if failures > maxFailures {
					return fmt.Errorf("%d consecutive sends failed: %w", failures, err)
				}
				continue
			}
			failures = 0
			s.sent.Add(1)
		}
	}
}

// flush sends the rest of the queue: the last BYEs.
func (s *Sender) flush(conn net.Conn) {
	for {
		select {
		case p := <-s.queue:
			if _, err := conn.Write(s.encode(p)); err != nil {
				return
			}
			s.sent.Add(1)
		default:
			return
		}
	}
}

// maxFailures is the number of consecutive failures that count as transient: each datagram to a closed port makes the next one fail.
const maxFailures = 100

// discard drops packets for d.
func (s *Sender) discard(ctx context.Context, d time.Duration) {
	timer := s.config.Clock.NewTimer(d)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-timer.Chan():
			return
		case <-s.queue:
			s.dropped.Add(1)
		}
	}
}
