package wiretap

import (
	"encoding/binary"
	"net"
	"sync/atomic"
	"testing"

	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// Tap counts UDP packets since its start.
type Tap struct {
	byPort [1 << 16]atomic.Uint64
}

// Start starts a tap, which ends with the test.
func Start(t testing.TB) *Tap {
	t.Helper()
	tap := &Tap{}
	listen(t, maxHeaders, func(udp []byte) { tap.byPort[binary.BigEndian.Uint16(udp[2:])].Add(1) })
	return tap
}

// listen passes each UDP packet to take, cut to size with its IP header, until the test ends.
func listen(t testing.TB, size int, take func(udp []byte)) {
	t.Helper()
	tools.NeedRoot(t, "a raw socket")
	address, _, err := net.SplitHostPort(loopback.Address(0))
	if err != nil {
		t.Fatal(err)
	}
	conn, err := net.ListenPacket("ip4:udp", address)
	if err != nil {
		t.Fatalf("listen to all UDP packets: %v", err)
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		read(conn, make([]byte, size), take)
	}()
	t.Cleanup(func() {
		conn.Close()
		<-done
	})
}

// maxHeaders are those of IP, which the socket takes off, and of UDP (RFC 768).
const maxHeaders = 60 + 8

// read reads until the socket is closed. Packets are lost while its buffer is full, so tests must not expect exact large counts.
func read(conn net.PacketConn, buf []byte, take func(udp []byte)) {
	for {
		n, _, err := conn.ReadFrom(buf)
		if err != nil {
			return
		}
		if n >= 8 {
			take(buf[:n])
		}
	}
}

// Arrived is how many packets have arrived at the ports from first to last.
func (t *Tap) Arrived(first, last int) (n uint64) {
	for port := first; port <= last; port++ {
		n += t.byPort[port].Load()
	}
	return n
}
