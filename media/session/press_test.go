package session

import (
	"testing"

	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/media/dtmf"
	"github.com/conclave-voice/conclave/media/offeranswer"
)

// Each digit is sent once as a telephone event, and audio continues in the same stream. A peer that has not negotiated events gets none.
func TestDigitsAreSent(t *testing.T) {
	s, _ := open(t)
	p := newPeer(t)
	m := p.media(offeranswer.SendRecv)
	apply(t, s, m, 0)
	for _, key := range []byte("4*4") {
		if !s.Press(dtmf.Digit(key)) {
			t.Fatal("not taken")
		}
	}
	var events dtmf.Receiver
	heard, audio, last := "", 0, rtp.Header{}
	for n := range 60 {
		s.Send(make([]int16, 160))
		for _, b := range p.receive(p.rtp) {
			var packet rtp.Packet
			if err := packet.Unmarshal(b); err != nil {
				t.Fatal(err)
			}
			if last.SSRC != 0 && (packet.SSRC != last.SSRC || packet.SequenceNumber != last.SequenceNumber+1) {
				t.Errorf("packet %d: %v after %v", n, packet.Header, last)
			}
			last = packet.Header
			if packet.PayloadType != m.DTMF {
				audio++
				if want := uint32(n) * 160; packet.Timestamp-want != last.Timestamp-want {
					t.Errorf("packet %d has timestamp %d", n, packet.Timestamp)
				}
				continue
			}
			if d, role := events.Packet(&packet.Header, packet.Payload); role == dtmf.Begins {
				heard += d.String()
			}
		}
	}
	if heard != "4*4" || audio < 30 {
		t.Errorf("heard %q, and %d packets of audio", heard, audio)
	}
	m.DTMF = 0
	apply(t, s, m, 0)
	if s.Press('1') {
		t.Error("an event was sent to who has agreed to none")
	}
}
