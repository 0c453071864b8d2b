package fax

import (
	"bytes"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/pcap"
	"github.com/conclave-voice/conclave/testenv/tools"
)

const frameTime, frameSamples = 20 * time.Millisecond, 160

// Line is a call whose media nobody else reads, such as a caller.Call with Apart.
type Line interface {
	Media() *net.UDPConn
	Remote() netip.AddrPort
	Codec() pcap.Codec
	// Faxes reports whether it has T.38.
	Faxes() bool
}

type machine interface {
	t30() uintptr
	receive(datagram []byte)
	// advance lets a frame pass, and returns the datagrams to send.
	advance() [][]byte
	free()
}

// transmission is a sender and a receiver.
type transmission struct {
	*library
	machines [2]machine
}

// Need skips a test if spandsp is missing.
func Need(t testing.TB) {
	t.Helper()
	_, err := load()
	if err != nil {
		tools.Missing(t, "it needs the package libspandsp-dev: %v", err)
	}
}

func newTransmission(t testing.TB, lines [2]Line) *transmission {
	Need(t)
	l, _ := load()
	x, dir := &transmission{library: l}, t.TempDir()
	for i, line := range lines {
		if line.Faxes() {
			x.machines[i] = newTerminal(l, int32(1-i))
		} else {
			x.machines[i] = newModem(l, int32(1-i), line.Codec())
		}
		t.Cleanup(x.machines[i].free)
		l.setECM(x.machines[i].t30(), 0)
	}
	err := os.WriteFile(filepath.Join(dir, "sent.tif"), page(), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	l.setTxFile(x.machines[0].t30(), filepath.Join(dir, "sent.tif"), -1, -1)
	l.setRxFile(x.machines[1].t30(), filepath.Join(dir, "received.tif"), -1)
	return x
}

// run calls frame until both machines have ended, and returns an error unless the page has arrived whole.
func (x *transmission) run(frame func(n int)) error {
	const limit = int(2 * time.Minute / frameTime)
	sender, receiver := x.machines[0].t30(), x.machines[1].t30()
	n := 0
	for ; n < limit && (x.active(sender) != 0 || x.active(receiver) != 0); n++ {
		frame(n)
	}
	var sent, got statistics
	x.statistics(sender, &sent)
	x.statistics(receiver, &got)
	if n == limit || sent.status != 0 || got.pages != 1 || got.rows != rows || got.badRows != 0 {
		return fmt.Errorf("after %v at %d bit/s the sender says %q, and the receiver %q: %d pages, %d of %d rows, %d bad",
			time.Duration(n)*frameTime, got.bitRate, x.explain(sent.status), x.explain(got.status), got.pages, got.rows, rows, got.badRows)
	}
	return nil
}

// Send transmits a page, and returns an error unless it arrives whole.
func Send(t testing.TB, from, to Line) error {
	lines := [2]Line{from, to}
	x := newTransmission(t, lines)
	var mu sync.Mutex // guards the machines' buffers
	for i, line := range lines {
		defer listen(line.Media(), func(datagram []byte) {
			mu.Lock()
			defer mu.Unlock()
			x.machines[i].receive(datagram)
		})()
	}
	began := time.Now()
	return x.run(func(n int) {
		time.Sleep(time.Until(began.Add(time.Duration(n) * frameTime)))
		mu.Lock()
		defer mu.Unlock()
		for i, line := range lines {
			for _, datagram := range x.machines[i].advance() {
				_, _ = line.Media().WriteToUDPAddrPort(datagram, line.Remote()) // a loss shows in the page
			}
		}
	})
}

// listen reads a socket until it is closed, or until stop.
func listen(conn *net.UDPConn, receive func(datagram []byte)) (stop func()) {
	var reader sync.WaitGroup
	reader.Go(func() {
		for b := make([]byte, 2048); ; {
			n, err := conn.Read(b)
			if err != nil {
				return
			}
			receive(bytes.Clone(b[:n]))
		}
	})
	return func() { // a deadline fails only for a closed socket
		_ = conn.SetReadDeadline(time.Now())
		reader.Wait()
		_ = conn.SetReadDeadline(time.Time{})
	}
}
