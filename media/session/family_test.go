package session

import (
	"net"
	"net/netip"
	"testing"

	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/media/addresses"
	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/sockets"
)

// newPeer6 is newPeer by IPv6.
func newPeer6(t *testing.T) *peer {
	p := newPeer(t)
	for _, c := range []**net.UDPConn{&p.rtp, &p.rtcp} {
		conn, err := net.ListenUDP("udp6", &net.UDPAddr{IP: net.IPv6loopback})
		if err != nil {
			t.Skip("no IPv6 here: ", err)
		}
		t.Cleanup(func() { conn.Close() })
		*c = conn
	}
	return p
}

// A session speaks the family of its peer, and changes it while datagrams wait to be sent.
func TestSessionOfBothFamilies(t *testing.T) {
	old, now := newPeer(t), newPeer6(t)
	ports, err := sockets.NewPorts(loopback, 32000, 32999, netip.IPv6Loopback())
	if err != nil {
		t.Fatal(err)
	}
	s, err := Open(ports, codec.Standard())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	by := newTraffic(t)
	talk := func(p *peer) {
		t.Helper()
		remote := p.rtp.LocalAddr().(*net.UDPAddr).AddrPort().Addr()
		if err := s.MatchFamily(remote); err != nil {
			t.Fatal(err)
		}
		if told := s.AdvertisedAddr(); told != netip.AddrPortFrom(remote, s.Addr().Port()) {
			t.Errorf("%s is told %s", remote, told)
		}
		apply(t, s, p.media(offeranswer.SendRecv), 0)
		by.Send(s, make([]int16, 160))
		by.Flush()
		if n := len(p.receive(p.rtp)); n != 1 {
			t.Errorf("%s got %d packets, want 1", remote, n)
		}
		heard := s.Stats().Received
		packet, err := (&rtp.Packet{Header: rtp.Header{Version: 2, SSRC: 7}, Payload: make([]byte, 160)}).Marshal()
		if err != nil {
			t.Fatal(err)
		}
		if _, err := p.rtp.WriteToUDPAddrPort(packet, s.AdvertisedAddr()); err != nil {
			t.Fatal(err)
		}
		by.Receive(s, tick(1))
		if n := s.Stats().Received - heard; n != 1 {
			t.Errorf("%d packets of %s were taken, want 1", n, remote)
		}
	}
	talk(old)
	by.Send(s, make([]int16, 160)) // waits while the session moves
	talk(now)
	if n := len(old.receive(old.rtp)); n != 1 {
		t.Errorf("%d packets have come of the one that waited", n)
	}
	talk(old)
	for peer, want := range map[string]bool{"127.0.0.9": true, "::1": true, "2001:db8::7": false} {
		if got := ports.Reaches(netip.MustParseAddr(peer)); got != want {
			t.Errorf("%s is reached: %v", peer, got)
		}
	}
	s.Close()
	if n := ports.InUse(); n != 0 {
		t.Errorf("%d pairs of ports are in use after the end", n)
	}
}

func TestSessionBehindOneToOneNAT(t *testing.T) {
	s, ports := open(t)
	ports.Public = addresses.Public{netip.MustParseAddr("203.0.113.5")}
	for peer, want := range map[string]string{"198.51.100.7": "203.0.113.5", "10.0.0.7": "127.0.0.1"} {
		if told := s.AdvertisedAddr(netip.MustParseAddr(peer)); told != netip.AddrPortFrom(netip.MustParseAddr(want), s.Addr().Port()) {
			t.Errorf("%s is told %s, want %s", peer, told, want)
		}
	}
}
