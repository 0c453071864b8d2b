package session

import (
	"net/netip"
	"testing"

	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/sockets"
)

// A peer whose SDP names an address that this socket cannot reach is sent nothing until its
// own RTP comes, and then hears us where that came from.
func TestUnreachableAddress(t *testing.T) {
	for name, remote := range map[string]netip.Addr{
		"IPv6":           netip.MustParseAddr("2001:db8::1"),
		"IPv6 and local": netip.IPv6Loopback(),
		"none":           {},
	} {
		for _, by := range []struct {
			name string
			out  func(testing.TB) *Traffic
		}{
			{"at once", func(testing.TB) *Traffic { return NewTraffic(sockets.OneByOne) }},
			{"by the ring", newTraffic},
		} {
			t.Run(name+" "+by.name, func(t *testing.T) {
				s, ports := open(t)
				p, by := newPeer(t), by.out(t)
				m := p.media(offeranswer.SendRecv)
				m.Remote, m.RemoteRTCP = netip.AddrPortFrom(remote, 4000), netip.AddrPortFrom(remote, 4001)
				apply(t, s, m, 0)
				by.Send(s, make([]int16, 160))
				by.Flush()
				if st := s.Stats(); st.Sent != 0 {
					t.Errorf("%d packets count as sent to nowhere", st.Sent)
				}
				for i := range latchPackets {
					p.send(s, 0, make([]byte, 160))
					by.Receive(s, tick(i))
				}
				by.Send(s, make([]int16, 160))
				by.Flush()
				if n := len(p.receive(p.rtp)); n != 1 {
					t.Errorf("the peer got %d packets once it was heard, want 1", n)
				}
				s.Close()
				if n := ports.InUse(); n != 0 {
					t.Errorf("%d pairs of ports are in use after the end", n)
				}
			})
		}
	}
}
