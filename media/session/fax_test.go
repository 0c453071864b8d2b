package session

import (
	"net"
	"testing"

	"github.com/conclave-voice/conclave/media/offeranswer"
)

func TestFaxLatchesAndIsBounded(t *testing.T) {
	const datagram = "\x00\x00\x01\x02\x00\x00"
	s, _ := open(t)
	named, by, delivered := newPeer(t), newTraffic(t), 0
	nat, outside := socketAt(t, host(1))
	stranger, _ := socketAt(t, host(2))
	f := NewFax(s, func([]byte) { delivered++ })
	audio := named.media(offeranswer.SendRecv)
	s.Expect(Peer{Host: outside.Addr()})
	apply(t, s, offeranswer.Fax{Remote: audio.Remote}.Replacing(audio), 0)
	send := func(from *net.UDPConn) {
		_, err := from.WriteToUDPAddrPort([]byte(datagram), s.Addr())
		if err != nil {
			t.Fatal(err)
		}
		f.Tick(tick(1), by)
	}

	send(stranger)
	f.Send([]byte(datagram))
	send(nat)
	f.Send([]byte(datagram))
	s.Send(make([]int16, 160))
	if got := named.receive(nat); delivered != 1 || len(got) != 1 || string(got[0]) != datagram {
		t.Errorf("%d datagrams are delivered, and the peer gets %x", delivered, got)
	}
	if n := len(named.receive(named.rtp)) + len(named.receive(stranger)); n > 0 {
		t.Errorf("%d datagrams go to hosts that have not consented", n)
	}
	for range 600 {
		send(nat)
	}
	if delivered != 500 {
		t.Errorf("%d datagrams are delivered at once", delivered)
	}
}
