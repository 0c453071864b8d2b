package sockets

import (
	"bytes"
	"net"
	"net/netip"
	"slices"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// serveVideo returns a socket that calls handle for each datagram, until the test ends.
func serveVideo(t *testing.T, handle func(v *VideoSocket, b []byte, from netip.AddrPort)) *VideoSocket {
	ports := rangeOf(t, 16)
	pair, err := ports.OpenVideo(ports.Addrs()[0])
	must(t, err)
	done := make(chan error)
	go func() {
		done <- pair.RTP.Serve(func(b []byte, from netip.AddrPort, _ time.Duration) { handle(pair.RTP, b, from) })
	}()
	t.Cleanup(func() {
		pair.Close()
		must(t, <-done)
	})
	return pair.RTP
}

func videoPeer(t *testing.T) *net.UDPConn {
	peer, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	must(t, err)
	t.Cleanup(func() { peer.Close() })
	must(t, peer.SetDeadline(time.Now().Add(time.Minute)))
	return peer
}

func expectDatagram(t *testing.T, peer *net.UDPConn, want []byte) {
	t.Helper()
	b := make([]byte, maxDatagram)
	if n, err := peer.Read(b); err != nil || !bytes.Equal(b[:n], want) {
		t.Fatalf("got %d bytes of %d, want %d of %d: %v", n, b[0], len(want), want[0], err)
	}
}

func TestVideoBatchKeepsDatagramsAndOrder(t *testing.T) {
	sizes := slices.Concat([]int{1200, 1200, 1201, 1201, 30, 30, 1201, 1200, 1200}, slices.Repeat([]int{500}, maxTrain+2))
	for size := range together { // growing sizes form no trains, so the batch overflows
		sizes = append(sizes, 1+size)
	}
	datagram := func(peer, i int) []byte { return bytes.Repeat([]byte{byte(2*i + peer)}, sizes[i]) }
	for name, noChecksum := range map[string]int{"with trains": 0, "the kernel refuses trains": 1} {
		t.Run(name, func(t *testing.T) {
			peers := []*net.UDPConn{videoPeer(t), videoPeer(t)}
			v := serveVideo(t, func(v *VideoSocket, _ []byte, from netip.AddrPort) {
				v.Send([]byte("fails, and stops no other"), netip.AddrPortFrom(from.Addr(), 0))
				for i := range sizes {
					for p, peer := range peers {
						v.Send(datagram(p, i), peer.LocalAddr().(*net.UDPAddr).AddrPort())
					}
				}
			})
			must(t, unix.SetsockoptInt(v.socket.fd, unix.SOL_SOCKET, unix.SO_NO_CHECK, noChecksum))
			_, err := peers[0].WriteToUDPAddrPort([]byte("go"), v.Addr())
			must(t, err)
			for i := range sizes {
				for p, peer := range peers {
					expectDatagram(t, peer, datagram(p, i))
				}
			}
		})
	}
}

func TestVideoSocketWakesAfterEachSilence(t *testing.T) {
	v, peer := serveVideo(t, (*VideoSocket).Send), videoPeer(t)
	for i := range byte(12) {
		time.Sleep(time.Duration(i) * gatherTime / 4) // shorter and longer than a pause
		_, err := peer.WriteToUDPAddrPort([]byte{i}, v.Addr())
		must(t, err)
		expectDatagram(t, peer, []byte{i})
	}
}
