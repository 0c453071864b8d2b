package session

import (
	"net"
	"testing"

	"github.com/conclave-voice/conclave/media/offeranswer"
)

func (s *Session) received() int { return int(s.Stats().Received) }

// Stray and non-audio packets do not delay the peer's audio.
func TestStrayDoesNotDelayThePeer(t *testing.T) {
	const intruders = 3
	for name, intrude := range map[string]func(*Session, *peer) (own int){
		"stray": func(s *Session, _ *peer) int {
			c, err := net.Dial("udp4", s.Addr().String())
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			for range intruders {
				if _, err := c.Write([]byte("scan")); err != nil {
					t.Fatal(err)
				}
			}
			return 0
		},
		"telephone events": func(s *Session, p *peer) int {
			for range intruders {
				p.send(s, 101, []byte{1, 0x80, 0, 160})
			}
			return intruders
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, _ := open(t)
			p := newPeer(t)
			apply(t, s, p.media(offeranswer.SendRecv), 0)
			p.send(s, 0, make([]byte, 160))
			s.Receive(0)
			before := s.received()
			own := intrude(s, p)
			p.send(s, 0, make([]byte, 160))
			s.Receive(tick(1))
			if n := s.received() - before - own; n != 1 {
				t.Errorf("%d packets of audio were taken, want 1", n)
			}
		})
	}
}
