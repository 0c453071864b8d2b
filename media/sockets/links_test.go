package sockets

import (
	"errors"
	"net"
	"slices"
	"testing"
)

// In a range of two ports there is room for links and calls, and each gets what is for it.
func TestLinksShareTheSocketOfReports(t *testing.T) {
	ports := rangeOf(t, 2)
	links, err := ports.OpenLinks()
	must(t, err)
	call := open(t, ports)
	if links.Addr().Port() != call.Addr().Port()+1 {
		t.Fatalf("links are at %v, and the call at %v", links.Addr(), call.Addr())
	}
	peer, err := net.DialUDP("udp", nil, net.UDPAddrFromAddrPort(links.Addr()))
	must(t, err)
	defer peer.Close()
	send := func(b []byte) {
		_, err := peer.Write(b)
		must(t, err)
	}
	report, voice := []byte{0x80, 201, 0, 1, 1, 2, 3, 4}, append([]byte{0x80, 0x80 | 96}, make([]byte, 40)...)

	send(report)
	send(voice)
	r, b := NewReader(), make([]byte, 100)
	if got := call.RTCP(r, 9); len(got) != 0 {
		t.Fatalf("the call has read the socket itself: %v", got)
	}
	n, from, err := links.ReadFromUDPAddrPort(b)
	if err != nil || !slices.Equal(b[:n], voice) || from.String() != peer.LocalAddr().String() {
		t.Errorf("links got %v from %v: %v", b[:n], from, err)
	}
	if got := call.RTCP(r, 9); len(got) != 1 || !slices.Equal(got[0].Data, report) || got[0].From != from {
		t.Errorf("the call got %v", got)
	}
	_, err = links.WriteToUDPAddrPort(voice, from)
	must(t, err)
	if n, err := peer.Read(b); err != nil || !slices.Equal(b[:n], voice) {
		t.Errorf("the other node got %v: %v", b[:n], err)
	}

	must(t, links.Close())
	if _, _, err := links.ReadFromUDPAddrPort(b); !errors.Is(err, net.ErrClosed) {
		t.Errorf("a read after Close: %v", err)
	}
	send(report)
	for len(call.RTCP(r, 9)) == 0 { // it reads for itself again
	}
}

// Links keep their port open without any call, and give it back when they are closed.
func TestLinksKeepTheirPort(t *testing.T) {
	ports := rangeOf(t, 2)
	links, err := ports.OpenLinks()
	must(t, err)
	t.Run("a call", func(t *testing.T) { open(t, ports) })
	if len(ports.open) != 1 || ports.InUse() != 0 {
		t.Errorf("%d pairs are open, %d have calls", len(ports.open), ports.InUse())
	}
	must(t, links.Close())
	again, err := net.ListenUDP("udp", net.UDPAddrFromAddrPort(links.Addr()))
	must(t, err)
	again.Close()
}
