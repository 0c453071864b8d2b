package webrtc

import (
	"context"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/media/demux"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/secure"
	"github.com/conclave-voice/conclave/media/sockets"
	"github.com/conclave-voice/conclave/media/video/sfu"
)

const (
	// A handshake is polled quickly until there are keys. Then it only has to repeat a lost last flight.
	handshakePoll, lingerPoll = 10 * time.Millisecond, 200 * time.Millisecond
	handshakeTime             = 30 * time.Second
	// consentTime is for how long after a connectivity check a browser is sent video (RFC 7675 section 5.1).
	consentTime = 30 * time.Second
	// maxPaths is how many addresses of a browser are remembered.
	maxPaths = 8
)

// Conn is the video connection of one browser, and the sfu.Transport of its Peer.
type Conn struct {
	Peer *sfu.Peer

	listener   *listener
	logger     hclog.Logger
	stop       context.CancelFunc
	handshakes sync.WaitGroup
	createdAt  time.Time

	mu        sync.Mutex // before that of the listener
	channel   *secure.Channel
	paths     []netip.AddrPort // that have passed a check
	to        netip.AddrPort   // the one in use
	checkedAt time.Time
	closed    bool
}

func newConn(l *listener, logger hclog.Logger) *Conn {
	return &Conn{listener: l, logger: logger, channel: secure.New(), stop: func() {}, createdAt: time.Now()}
}

func (c *Conn) open(keys offeranswer.Keys) error {
	if err := c.channel.Apply(offeranswer.Profile{Keying: offeranswer.DTLS, ICE: true}, keys); err != nil {
		return err
	}
	c.listener.mu.Lock()
	defer c.listener.mu.Unlock()
	c.listener.byUfrag[c.channel.Ufrag()] = c
	var ctx context.Context
	ctx, c.stop = context.WithTimeout(context.Background(), handshakeTime)
	c.handshakes.Go(func() { c.handshake(ctx) })
	return nil
}

// handshake sends our flights of DTLS, and starts the peer when there are keys.
func (c *Conn) handshake(ctx context.Context) {
	poll := time.NewTicker(handshakePoll)
	defer poll.Stop()
	for started := false; ; {
		select {
		case <-ctx.Done():
			return
		case <-poll.C:
		}
		ready, err := c.sendFlight()
		if err != nil {
			c.logger.Debug("video connection failed", "error", err)
			return
		}
		if ready && !started {
			started = true
			c.Peer.Start()
			poll.Reset(lingerPoll)
		}
	}
}

func (c *Conn) sendFlight() (ready bool, _ error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for record := c.channel.Flight(); record != nil; record = c.channel.Flight() {
		c.send(record, true)
	}
	return c.channel.Ready(), c.channel.Failure()
}

// decrypt returns the RTP or RTCP in a datagram, or nil.
func (c *Conn) decrypt(b []byte, from netip.AddrPort) (plain []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	ok := false
	switch {
	case c.closed:
	case demux.IsSTUN(b):
		c.check(b, from)
	case demux.IsDTLS(b):
		c.channel.ReceiveHandshake(b)
	case sockets.IsRTCP(b):
		plain, ok = c.channel.OpenReport(b)
	default:
		plain, ok = c.channel.Open(c.listener.plain[:0], b)
	}
	if !ok {
		return nil
	}
	return plain
}

func (c *Conn) check(request []byte, from netip.AddrPort) {
	response, chosen := c.channel.Check(request, from, time.Since(c.createdAt))
	if response == nil {
		return
	}
	if chosen || from == c.to {
		c.to, c.checkedAt = from, time.Now()
	}
	c.listener.socket.Send(response, from)

	c.listener.mu.Lock()
	defer c.listener.mu.Unlock()
	c.listener.byAddr[from] = c
	c.paths = append(slices.DeleteFunc(c.paths, func(a netip.AddrPort) bool { return a == from }), from)
	c.keepPaths(maxPaths)
}

// keepPaths forgets all but the latest paths. Both locks are held.
func (c *Conn) keepPaths(n int) {
	for ; len(c.paths) > n; c.paths = c.paths[1:] {
		if c.listener.byAddr[c.paths[0]] == c {
			delete(c.listener.byAddr, c.paths[0])
		}
	}
}

// WriteRTP encrypts and sends a packet.
func (c *Conn) WriteRTP(packet []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.send(c.channel.Seal(packet))
}

// WriteRTCP encrypts and sends a compound packet.
func (c *Conn) WriteRTCP(packet []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.send(c.channel.SealReport(packet))
}

func (c *Conn) send(b []byte, ok bool) {
	if ok && time.Since(c.checkedAt) < consentTime {
		c.listener.socket.Send(b, c.to)
	}
}

// Close ends the connection and its peer.
func (c *Conn) Close() {
	c.stop()
	c.handshakes.Wait()
	c.Peer.Close()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed = true
	c.channel.Close()
	c.listener.mu.Lock()
	defer c.listener.mu.Unlock()
	delete(c.listener.byUfrag, c.channel.Ufrag())
	c.keepPaths(0)
}
