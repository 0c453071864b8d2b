package demux

import (
	"strings"
	"testing"
)

func TestUDPTLIsKnownByItsStructure(t *testing.T) {
	for _, packet := range []string{
		"\x80\x00\x01\x02\x00\x00",
		"\x00\x02\x01\x06\x00\x02\x01\x02\x01\x00",
		"\x00\x09\x01\x06\x80\x01\x03\x01\x02ab",
		"\x16\x00\x80\xc8" + strings.Repeat("x", 200) + "\x00\x00",
	} {
		for n := range len(packet) + 2 {
			if b := []byte(packet + "\x00")[:n]; IsUDPTL(b) != (n >= len(packet)) {
				t.Errorf("%x: %v", b, IsUDPTL(b))
			}
		}
	}
}

func TestFaxesShareAPort(t *testing.T) {
	p := newPort(t)
	fax := func(peer Peer) Peer { peer.Fax = true; return peer }
	gives := func(from string, want *Call[string]) {
		t.Helper()
		got := p.UDPTL(at(from), []byte("\x80\x00\x01\x02\x00\x00"))
		if got != want {
			t.Errorf("a datagram from %s goes to %+v", from, got)
		}
	}
	p.add("voice", gateway("192.0.2.1:4000"))
	gives("192.0.2.1:4002", p.add("gateway", fax(gateway("192.0.2.1:4002"))))
	gives("192.0.2.1:4000", nil)
	gives("198.51.100.1:999", nil)

	hidden := p.add("hidden", fax(behindNAT("198.51.100.1")))
	gives("198.51.100.1:999", nil) // it is older than the call
	gives("198.51.100.1:1000", hidden)
	neighbour := p.add("neighbour", behindNAT("198.51.100.1"))
	p.ExpectFax(neighbour, true)
	gives("198.51.100.1:1001", nil) // it may be that of either
	p.Remove(hidden)
	gives("198.51.100.1:1000", nil)
}
