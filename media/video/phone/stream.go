package phone

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/secure"
	"github.com/conclave-voice/conclave/media/sockets"
	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/media/video/sfu"
)

const (
	// The handshake and the call's origin are polled quickly for setupTime after a negotiation, and then slowly.
	quickPoll, slowPoll, setupTime = 20 * time.Millisecond, 500 * time.Millisecond, 3 * time.Second
	// maxDatagram is above the size of any packet that is forwarded.
	maxDatagram = 2048
)

// Call connects a stream to its call. Its functions are called by any goroutine, and must not block.
type Call struct {
	Customer string
	Local    netip.Addr // of the audio
	CNAME    string     // of the audio, so that the phone plays both in step
	// Keys are those of the call's previous stream, or nil. Many phones keep their first keys, whatever a re-INVITE says.
	Keys   []byte
	Origin func() Origin
	// RequestKeyFrame asks by signalling, when RTCP cannot.
	RequestKeyFrame func()
}

// Stream is the video of one phone. One goroutine at a time may use it.
type Stream struct {
	pool      *Pool
	call      Call
	pair      *sockets.VideoPair
	transport transport
	peer      atomic.Pointer[peer] // nil before Apply
	applied   chan struct{}
	stop      context.CancelFunc
	running   sync.WaitGroup
}

// Open takes a pair of ports. Close the stream.
func (p *Pool) Open(c Call) (*Stream, error) {
	s := &Stream{pool: p, call: c, applied: make(chan struct{}, 1)}
	t := &s.transport
	t.rtp.channel, t.rtcp.channel = secure.New(), secure.New()
	if rtp, rtcp, has := bytes.Cut(c.Keys, []byte{'\n'}); has {
		if err := errors.Join(t.rtp.channel.ImportKeys(rtp), t.rtcp.channel.ImportKeys(rtcp)); err != nil {
			return nil, err
		}
	}
	if !p.take(c.Customer) {
		return nil, ErrNoShare
	}
	pair, err := p.ports.OpenVideo(c.Local)
	if err != nil {
		p.release(c.Customer)
		return nil, fmt.Errorf("open ports for a phone's video: %w; give --rtp more ports", err)
	}
	ctx, stop := context.WithCancel(context.Background())
	s.pair, s.stop, t.rtp.socket, t.rtcp.socket = pair, stop, pair.RTP, pair.RTCP
	for _, run := range []func(){func() { s.read(&t.rtp) }, func() { s.read(&t.rtcp) }, func() { s.poll(ctx) }} {
		s.running.Go(func() { _ = contain.Do("video", p.logger, func() error { run(); return nil }) })
	}
	return s, nil
}

// Local returns the address of the stream's ports.
func (s *Stream) Local() netip.Addr { return s.call.Local }

// Describe writes our end of the stream. peer is nil in an offer.
func (s *Stream) Describe(line offeranswer.VideoLine, peer *offeranswer.Keys) offeranswer.VideoSection {
	s.transport.mu.Lock()
	defer s.transport.mu.Unlock()
	line.Bitrate = requestedBitrate(line)
	return line.Write(s.pair.RTP.Addr().Port(), s.transport.rtp.channel, peer)
}

// Keys returns the secrets for Call.Keys, or nil if the stream is not encrypted.
func (s *Stream) Keys() []byte {
	t := &s.transport
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.keying == offeranswer.Plain {
		return nil
	}
	return slices.Concat(t.rtp.channel.ExportKeys(), []byte{'\n'}, t.rtcp.channel.ExportKeys())
}

// Apply puts a negotiation into force. ours are the formats of our own description. If the formats or the feedback have changed, the
// stream gets a new Peer.
func (s *Stream) Apply(v offeranswer.Video, ours []offeranswer.VideoFormat) error {
	if err := s.transport.apply(v, s.call.Origin()); err != nil {
		return err
	}
	p := s.peer.Load()
	if p == nil || !p.serves(v.VideoLine, ours) {
		if p != nil {
			p.Close()
		}
		p = newPeer(s, v.VideoLine, ours)
	}
	p.direct(v.VideoLine)
	s.peer.Store(p)
	pacing.Wake(s.applied)
	return nil
}

// Peer returns the stream's peer, or nil before Apply.
func (s *Stream) Peer() *sfu.Peer {
	if p := s.peer.Load(); p != nil {
		return p.Peer
	}
	return nil
}

// Codec returns the one that the phone sends, of those that are agreed. Call it after Apply.
func (s *Stream) Codec() video.Codec {
	p := s.peer.Load()
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.camera.Codec
}

// read takes one datagram at a time. A batch reader's buffers would be most of a phone's memory.
func (s *Stream) read(c *component) {
	datagram, scratch := make([]byte, maxDatagram), make([]byte, 0, maxDatagram)
	for {
		n, from, err := c.socket.ReadFromUDPAddrPort(datagram)
		if err != nil {
			if !errors.Is(err, net.ErrClosed) {
				s.pool.logger.Warn("receiving a phone's video failed", "error", err)
			}
			return
		}
		if packet, p := s.transport.open(c, datagram[:n], scratch, from), s.peer.Load(); packet != nil && p != nil {
			p.receive(packet)
		}
	}
}

// poll starts each peer when its first key frame can reach the phone.
func (s *Stream) poll(ctx context.Context) {
	timer := time.NewTimer(slowPoll)
	defer timer.Stop()
	var started *peer
	var appliedAt time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-s.applied:
			appliedAt = time.Now()
		case <-timer.C:
		}
		if p := s.peer.Load(); s.transport.poll(s.call.Origin()) && p != started {
			started = p
			p.Start()
		}
		if time.Since(appliedAt) < setupTime {
			timer.Reset(quickPoll)
		} else {
			timer.Reset(slowPoll)
		}
	}
}

// Close ends the stream and its peer, and releases the ports.
func (s *Stream) Close() {
	s.stop()
	s.pair.Close()
	s.running.Wait()
	if p := s.peer.Load(); p != nil {
		p.Close()
	}
	s.transport.rtp.channel.Close()
	s.transport.rtcp.channel.Close()
	s.pool.release(s.call.Customer)
}
