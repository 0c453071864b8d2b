package session

import (
	"net/netip"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/offeranswer"
)

// Tests of latching and of the send destination, with real sockets.

// Packets from other sources are counted and dropped.
func TestStraysAreCountedAndDropped(t *testing.T) {
	s, _ := open(t)
	p, stranger := newPeer(t), newPeer(t)
	stranger.send(s, 0, make([]byte, 160))
	s.Receive(0)
	if st := s.Stats(); st.Strays != 1 {
		t.Errorf("before the negotiation: %+v", st)
	}
	apply(t, s, p.media(offeranswer.SendRecv), 0)
	p.send(s, 0, make([]byte, 160))
	s.Receive(0)
	for range 10 {
		stranger.send(s, 0, make([]byte, 160))
	}
	p.send(s, 18, make([]byte, 20)) // a payload type that was not agreed
	if _, err := p.rtp.WriteToUDPAddrPort([]byte("hello"), s.Addr()); err != nil {
		t.Fatal(err)
	}
	s.Receive(tick(1))
	if st := s.Stats(); st.Strays != 11 || st.Malformed != 2 || st.Received != 1 {
		t.Errorf("%+v", st)
	}
}

// A peer that sends from a port other than its SDP's gets audio wherever it listens: at the SDP's port, as a gateway does, or behind its
// NAT.
func TestAsymmetricRTP(t *testing.T) {
	s, _ := open(t)
	p, behind := newPeer(t), newPeer(t)
	apply(t, s, p.media(offeranswer.SendRecv), 0)
	if from := s.Source(); from.IsValid() {
		t.Errorf("before any packet came it is known where from: %v", from)
	}
	for i := range latchPackets {
		behind.send(s, 0, make([]byte, 160))
		s.Receive(tick(i))
	}
	if from := s.Source(); from == s.Agreed().Remote || !from.IsValid() {
		t.Errorf("packets are taken from %v", from)
	}
	s.Send(make([]int16, 160))
	if there, here := len(p.receive(p.rtp)), len(behind.receive(behind.rtp)); there != 1 || here != 1 {
		t.Errorf("%d packets to the address in the SDP, %d to where it sends from", there, here)
	}
	if st := s.Stats(); st.Sent != 1 {
		t.Errorf("%d packets count as sent", st.Sent)
	}
	p.report(s) // from the host, which is known by now
	s.Receive(time.Minute)
	if quiet, rightly := s.Quiet(time.Minute); quiet > time.Second || rightly {
		t.Errorf("silent for %v, rightly: %v", quiet, rightly)
	}
}

// A peer without a usable SDP address gets nothing until its RTP arrives, and then gets audio at that source. This is not hold.
func TestPeerWithoutAnAddress(t *testing.T) {
	s, _ := open(t)
	p := newPeer(t)
	m := p.media(offeranswer.SendRecv)
	m.Remote = netip.AddrPortFrom(netip.IPv4Unspecified(), m.Remote.Port())
	m.RemoteRTCP = netip.AddrPortFrom(netip.IPv4Unspecified(), m.RemoteRTCP.Port())
	apply(t, s, m, 0)
	s.Send(make([]int16, 160))
	late := 10 * latchWindow // it may listen first
	for i := range latchPackets {
		p.send(s, 0, make([]byte, 160))
		s.Receive(late + tick(i))
	}
	s.Send(make([]int16, 160))
	if st := s.Stats(); st.Sent != 1 || st.SendErrors != 0 || len(p.receive(p.rtp)) != 1 {
		t.Errorf("%+v", st)
	}
	m.Remote = netip.AddrPortFrom(netip.IPv4Unspecified(), 5) // a re-INVITE, while its RTP continues
	apply(t, s, m, late+time.Second)
	p.send(s, 0, make([]byte, 160))
	s.Receive(late + time.Second)
	s.Send(make([]int16, 160))
	m.PeerOnHold = true // c=0.0.0.0 as in RFC 2543
	apply(t, s, m, late+time.Second)
	s.Send(make([]int16, 160))
	if n := len(p.receive(p.rtp)); n != 1 {
		t.Errorf("%d packets after a re-INVITE and before the hold", n)
	}
}

// Where NAT is ruled out, other sources get no audio.
func TestSignalledAddressAlone(t *testing.T) {
	s, _ := open(t)
	s.TrustSignalled()
	p, stranger := newPeer(t), newPeer(t)
	apply(t, s, p.media(offeranswer.SendRecv), 0)
	for i := range 3 * latchPackets {
		stranger.send(s, 0, make([]byte, 160))
		s.Receive(tick(i))
	}
	s.Send(make([]int16, 160))
	if st := s.Stats(); st.Strays != 3*latchPackets || s.Source().IsValid() || len(p.receive(p.rtp)) != 1 {
		t.Errorf("%+v, from %v", st, s.Source())
	}
}
