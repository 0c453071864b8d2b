package caller

import (
	"errors"
	"net"
	"net/netip"
	"time"

	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/testenv/arrival"
)

// openMedia opens a socket whose packets come with the kernel's time of their arrival,
// so that a busy test does not hear gaps that are its own.
func (p *Phone) openMedia() (*net.UDPConn, error) {
	conn, err := p.options.Listen(netip.AddrPortFrom(p.options.Address, 0))
	if err != nil {
		return nil, err
	}
	if err := arrival.Note(conn); err != nil {
		conn.Close()
		return nil, err
	}
	return conn, nil
}

func udpPort(conn *net.UDPConn) int { return conn.LocalAddr().(*net.UDPAddr).Port }

// maxAudio is the largest packet of RTP that is read whole.
const maxAudio = 2048

// listen takes audio until the call has ended.
func (c *Call) listen() error {
	buffer, control := make([]byte, maxAudio), make([]byte, arrival.Control)
	for {
		n, controls, _, from, err := c.media.ReadMsgUDPAddrPort(buffer, control)
		if errors.Is(err, net.ErrClosed) {
			return nil
		}
		if err != nil {
			continue // an ICMP error: the node may be temporarily unavailable
		}
		c.hear(buffer[:n], arrival.Time(control[:controls]), from)
	}
}

// hear takes a packet.
func (c *Call) hear(b []byte, at time.Time, from netip.AddrPort) {
	var packet rtp.Packet
	if packet.Unmarshal(b) != nil || packet.PayloadType != uint8(c.Codec()) {
		return
	}
	audio := make([]int16, len(packet.Payload))
	for i, b := range packet.Payload {
		audio[i] = c.Codec().Decode(b)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ear.take(at, from, packet.SSRC, audio)
}
