package wiretap

import (
	"encoding/binary"
	"slices"
	"sync"
	"testing"

	"github.com/pion/rtp"
)

// maxPackets is how many a Capture keeps in each direction: 10 minutes of a two-party call.
const maxPackets = 60_000

// Capture has the RTP that a range of ports has received and sent.
type Capture struct {
	mu      sync.Mutex
	in, out []rtp.Packet
}

// CaptureRTP captures at the ports from first to last, until the test ends. Like a Tap, it may miss packets.
func CaptureRTP(t testing.TB, first, last int) *Capture {
	t.Helper()
	c := &Capture{}
	keep := func(list *[]rtp.Packet, port, payload []byte) {
		if n := int(binary.BigEndian.Uint16(port)); n < first || n > last || len(*list) == maxPackets {
			return
		}
		var p rtp.Packet
		if p.Unmarshal(slices.Clone(payload)) == nil && p.Version == 2 && (p.PayloadType < 64 || p.PayloadType > 95) { // no RTCP
			*list = append(*list, p)
		}
	}
	listen(t, 1500, func(udp []byte) {
		c.mu.Lock()
		defer c.mu.Unlock()
		keep(&c.out, udp, udp[8:])
		keep(&c.in, udp[2:], udp[8:])
	})
	return c
}

// Packets returns what has been captured so far.
func (c *Capture) Packets() (in, out []rtp.Packet) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clip(c.in), slices.Clip(c.out)
}
