package phone

import (
	"encoding/binary"
	"errors"
	"net/netip"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/media/demux"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/secure"
	"github.com/conclave-voice/conclave/media/sockets"
)

// consentTime is for how long video is sent after the phone's last packet or SDP, like the RTCP timeout of RFC 8083 section 4.1.
const consentTime = 30 * time.Second

// transport encrypts and addresses packets. It is an sfu.Transport, so its lock is never held during a call of the peer.
type transport struct {
	mu        sync.Mutex
	rtp, rtcp component
	keying    offeranswer.Keying
	mux       bool
	origin    Origin
	aliveAt   time.Time
}

// component is one port. Without rtcp-mux, each has a DTLS handshake of its own (RFC 5764 section 4.1).
type component struct {
	latch
	socket  *sockets.VideoSocket
	channel *secure.Channel
}

func (t *transport) apply(v offeranswer.Video, o Origin) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.keying, t.mux, t.origin, t.aliveAt = v.Profile.Keying, v.Mux, o, time.Now()
	t.rtp.signal(v.Remote)
	t.rtcp.signal(v.RemoteRTCP)
	if t.keying == offeranswer.Plain {
		return nil
	}
	err := t.rtp.channel.Apply(v.Profile, v.Keys)
	if c := t.controlChannel(); c != t.rtp.channel {
		err = errors.Join(err, c.Apply(v.Profile, v.Keys))
	}
	return err
}

// control returns the component for RTCP. The lock is held.
func (t *transport) control() *component {
	if t.mux {
		return &t.rtp
	}
	return &t.rtcp
}

// controlChannel returns the keys for RTCP. The lock is held.
func (t *transport) controlChannel() *secure.Channel {
	if t.keying == offeranswer.DTLS {
		return t.control().channel
	}
	return t.rtp.channel
}

// open returns the RTP or RTCP in a datagram of the phone, or nil. The result may be in scratch.
func (t *transport) open(c *component, b, scratch []byte, from netip.AddrPort) []byte {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !c.plausible(from, t.origin) {
		return nil
	}
	now := time.Now()
	ssrc, isMedia := senderOf(b)
	if !isMedia {
		if c.acceptOther(from) {
			t.aliveAt = now
			if demux.IsDTLS(b) {
				c.channel.ReceiveHandshake(b)
			}
		}
		return nil
	}
	authentic := true
	switch {
	case t.keying == offeranswer.Plain:
	case sockets.IsRTCP(b):
		b, authentic = t.controlChannel().OpenReport(b)
	default:
		b, authentic = t.rtp.channel.Open(scratch, b)
	}
	if !authentic || !c.acceptMedia(from, ssrc, now) {
		return nil
	}
	t.aliveAt = now
	return b
}

// senderOf returns the SSRC of RTP or RTCP.
func senderOf(b []byte) (ssrc uint32, isMedia bool) {
	switch {
	case len(b) < 12 || b[0]>>6 != 2:
		return 0, false
	case sockets.IsRTCP(b):
		return binary.BigEndian.Uint32(b[4:]), true
	}
	return binary.BigEndian.Uint32(b[8:]), true
}

// poll sends our flights of DTLS, and reports whether RTP can be sent.
func (t *transport) poll(o Origin) (ready bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.origin = o
	for _, c := range [...]*component{&t.rtp, &t.rtcp} {
		for record := c.channel.Flight(); record != nil; record = c.channel.Flight() {
			t.send(c, record)
		}
	}
	_, known := t.rtp.target(o)
	return known && (t.keying == offeranswer.Plain || t.rtp.channel.Ready())
}

// feedback returns the phone's SSRC, and whether RTCP can be sent to it.
func (t *transport) feedback() (ssrc uint32, reachable bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	_, known := t.control().target(t.origin)
	return t.rtp.ssrc, known && (t.keying == offeranswer.Plain || t.controlChannel().Ready())
}

func (t *transport) WriteRTP(packet []byte) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.keying == offeranswer.Plain {
		t.send(&t.rtp, packet)
	} else if sealed, ok := t.rtp.channel.Seal(packet); ok {
		t.send(&t.rtp, sealed)
	}
}

func (t *transport) WriteRTCP(packet []byte) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.keying == offeranswer.Plain {
		t.send(t.control(), packet)
	} else if sealed, ok := t.controlChannel().SealReport(packet); ok {
		t.send(t.control(), sealed)
	}
}

func (t *transport) send(c *component, b []byte) {
	if to, known := c.target(t.origin); known && time.Since(t.aliveAt) < consentTime {
		c.socket.Send(b, to)
	}
}
