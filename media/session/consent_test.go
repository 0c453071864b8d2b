package session

import (
	"net/netip"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/offeranswer"
)

// An SDP must not direct audio at a third party. An unconfirmed SDP address gets audio for a limited time or not at all, depending on
// trust.

const timeout = 10 * time.Second

var signals = netip.MustParseAddr("198.51.100.7") // where nat is, too

// sends reports whether our packets still go to an address after a time without inbound packets.
func (s *source) sends(to netip.AddrPort, now time.Duration) bool {
	for s.looked < now { // as often as a session does
		s.updateConsent(min(now, s.looked+controlTime))
	}
	return s.to == to || s.also == to
}

func TestNoAudioIsSentWithoutConsent(t *testing.T) {
	for _, c := range []struct {
		name          string
		signalled     string
		peer          Peer
		first, always bool // sent audio at once, and without end
	}{
		{"a telephone at its own address", "198.51.100.7:4000", Peer{Host: signals}, true, true},
		{"a telephone with a password that names another", "203.0.113.9:4000", Peer{Host: signals}, false, false},
		{"a gateway that names another", "203.0.113.9:4000", Peer{Host: signals, ConsentTimeout: timeout}, true, false},
		{"a gateway whose media was heard at another node", "203.0.113.9:4000", Peer{Host: signals, Heard: stranger.Addr()}, true, true},
		{"a gateway that names our network", "10.0.0.9:4000", Peer{Host: signals, ConsentTimeout: timeout}, false, false},
		{"a gateway that names this machine", "127.0.0.1:4000", Peer{Host: netip.MustParseAddr("10.0.0.7"), ConsentTimeout: timeout}, false, false},
		{"a gateway of our network", "10.0.0.9:4000", Peer{Host: netip.MustParseAddr("10.0.0.7"), ConsentTimeout: timeout}, true, false},
		{"nothing is known", "203.0.113.9:4000", Peer{}, true, true},
	} {
		to := netip.MustParseAddrPort(c.signalled)
		s := source{peer: c.peer, left: c.peer.ConsentTimeout}
		s.updateConsent(time.Hour) // the node had been running when it called
		s.arm(to, time.Hour)
		if s.sends(to, time.Hour) != c.first || s.sends(to, time.Hour+timeout+time.Second) != c.always {
			t.Errorf("%s: sent to at first: %v, later: %v", c.name, !c.first, s.to == to)
		}
		s.accept(to, 1, 1, 2*time.Hour)
		if !s.sends(to, 3*time.Hour) {
			t.Errorf("%s: not sent to though it was heard", c.name)
		}
	}
}

// Changing the address repeatedly does not extend the timeout.
func TestConsentTimeoutCoversTheWholeCall(t *testing.T) {
	s := source{peer: Peer{Host: signals}, left: timeout}
	sent := 0
	for i := range 100 {
		to := netip.AddrPortFrom(stranger.Addr(), uint16(4000+2*i))
		at := time.Duration(i) * time.Second
		s.arm(to, at)
		if s.sends(to, at) {
			sent++
		}
	}
	if sent > 11 {
		t.Errorf("sent to the others for %d s", sent)
	}
}

// A gateway that listens at one host and sends from another gets audio at both, if the first sends RTCP.
func TestReportsAreASignOfLife(t *testing.T) {
	s := source{peer: Peer{Host: signals}, left: timeout}
	s.arm(signalled, 0)
	for i := range uint16(latchPackets) {
		s.accept(stranger, 1, i, tick(int(i)))
	}
	if !s.sends(signalled, time.Second) || s.sends(signalled, time.Minute) || !s.sends(stranger, time.Minute) {
		t.Errorf("without a sign of life: sends to %v and %v", s.to, s.also)
	}
	if s.reported(moved.Addr()) || !s.reported(stranger.Addr()) || s.sends(signalled, time.Minute) {
		t.Error("the reports of others count")
	}
	if !s.reported(signalled.Addr()) || !s.sends(signalled, time.Hour) {
		t.Error("its own do not")
	}
}

// An unknown source that sends first does not capture the audio of a slower caller behind a NAT.
func TestCallerReplacesAWronglyLatchedSource(t *testing.T) {
	for _, c := range []struct {
		name string
		says string
		from netip.AddrPort
	}{
		{"at the signalled address", "192.0.2.1:4000", signalled},
		{"at another port there", "192.0.2.1:4000", netip.AddrPortFrom(signalled.Addr(), 5000)},
		{"behind a NAT", "10.0.0.5:4000", nat},
	} {
		s := source{peer: Peer{Host: signals}}
		s.arm(netip.MustParseAddrPort(c.says), 0)
		for i := range 50 {
			s.accept(stranger, 1, uint16(i), tick(i))
		}
		taken, since := 0, 500
		for i := since; i < since+50; i++ { // the caller was silent for the time in which others are learned
			if i > since+latchPackets && s.accept(stranger, 1, uint16(i), tick(i)) {
				t.Fatalf("%s: the stranger is still heard", c.name)
			}
			s.accept(moved, 3, uint16(i), tick(i)) // another one
			if s.accept(c.from, 2, uint16(i), tick(i)) {
				taken++
			}
		}
		if taken != 50-(latchPackets-1) || s.target() != c.from {
			t.Errorf("%s: %d packets taken, sent to %v", c.name, taken, s.target())
		}
	}
}

// Constant traffic from unknown sources does not prevent latching to a caller behind a NAT.
func TestCallerIsFoundAmongUnknownSources(t *testing.T) {
	s := source{peer: Peer{Host: signals}}
	s.arm(netip.MustParseAddrPort("10.0.0.5:4000"), 0)
	for i := range latchPackets {
		s.accept(stranger, 1, uint16(i), tick(i))
		s.accept(nat, 2, uint16(i), tick(i))
		s.accept(moved, 3, uint16(i), tick(i))
	}
	if s.target() != nat {
		t.Errorf("sent to %v", s.target())
	}
}

// With sockets: a peer that names somebody else's address, and later is there.
func TestAudioStopsAndGoesOn(t *testing.T) {
	s, _ := open(t)
	s.Expect(Peer{Host: netip.MustParseAddr("127.0.0.2"), ConsentTimeout: timeout})
	p := newPeer(t)
	apply(t, s, p.media(offeranswer.SendOnly), 0) // it only listens, and need not send
	sent := func(from, to time.Duration) uint64 {
		before := s.Stats().Sent
		for now := from; now < to; now += FrameTime {
			s.Receive(now)
			s.Send(make([]int16, 160))
		}
		return s.Stats().Sent - before
	}
	if n := sent(0, timeout); n < 400 || s.ConsentExpired() {
		t.Errorf("%d packets at first, given up: %v", n, s.ConsentExpired())
	}
	sent(timeout, timeout+2*time.Second)
	p.receive(p.rtp)
	p.receive(p.rtcp)
	n := sent(timeout+2*time.Second, time.Minute)
	if audio, reports := len(p.receive(p.rtp)), len(p.receive(p.rtcp)); n != 0 || audio+reports != 0 || !s.ConsentExpired() {
		t.Errorf("%d packets and %d reports to one who never answers", audio, reports)
	}
	p.report(s)
	if n := sent(time.Minute, time.Minute+2*time.Second); n < 20 || len(p.receive(p.rtp)) < 20 || s.ConsentExpired() {
		t.Errorf("%d packets after its report", n)
	}
}
