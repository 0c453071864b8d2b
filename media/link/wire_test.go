package link

import (
	"fmt"
	"net/netip"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/wiretest"
)

// tap is a socket that keeps the last datagram.
type tap struct {
	Conn
	last []byte
}

func (c *tap) WriteToUDPAddrPort(b []byte, _ netip.AddrPort) (int, error) {
	c.last = b
	return len(b), nil
}

// With a fixed key, each kind of datagram has fixed bytes.
func TestDatagramFormat(t *testing.T) {
	aead, err := newAEAD([]byte("0123456789abcdef"))
	if err != nil {
		t.Fatal(err)
	}
	conn := &tap{}
	h := &Hub{config: Config{Conn: conn, Now: func() time.Duration { return 0 }}}
	l := &Link{hub: h, sends: &sealer{aead: aead}}
	l.to.Store(new(netip.MustParseAddrPort("192.0.2.1:20000")))
	h.links = map[string]*Link{"munich/m2": l}
	s := h.Speaker("alice")
	s.ssrc, s.ticks = 0x01020304, 5

	var lines []string
	sent := func(name string) { lines = append(lines, fmt.Sprintf("%s %x", name, conn.last)) }
	say := func(name string, rate int) {
		s.Say([]int16{0, 1000, -1000, 8000}, rate, FrameInfo{Level: -20, Voice: true})
		sent(name)
	}
	s.To([]*Link{l})
	say("narrowband", 8000)
	say("wideband-between-sites", wideband)
	l.sameSite = true
	say("wideband-within-a-site", wideband)
	s.ToOne("bob", l)
	say("whisper", 8000)
	s.ToPart("1", []*Link{l})
	say("breakout", 8000)
	l.keepAlive(0)
	sent("keep-alive")
	h.Send("munich/m2", []byte("video"))
	sent("opaque")
	wiretest.CheckLines(t, "testdata/datagrams.golden", lines)
}
