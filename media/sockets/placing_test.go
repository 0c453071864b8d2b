package sockets

import (
	"errors"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"github.com/conclave-voice/conclave/media/demux"
	"github.com/conclave-voice/conclave/testenv/loopback"
)

var (
	local = netip.MustParseAddr("127.0.0.1")
	far   = netip.MustParseAddr("192.0.2.1") // nothing is sent there
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func rangeOf(t *testing.T, n int) *Ports {
	t.Helper()
	first := loopback.Ports(t, n)
	ports, err := NewPorts(local, uint16(first), uint16(first+n-1))
	must(t, err)
	return ports
}

func open(t *testing.T, ports *Ports) *Endpoint {
	t.Helper()
	e, err := ports.Open(local, demux.Peer{})
	must(t, err)
	t.Cleanup(e.Close)
	return e
}

// offer places a call that has come with an offer.
func offer(t *testing.T, ports *Ports, peer demux.Peer) (*Endpoint, error) {
	first, err := ports.Open(local, demux.Peer{Host: peer.Host})
	if err != nil {
		return nil, err
	}
	e, err := ports.Place(first, peer, time.Second)
	if e != first {
		first.Close()
	}
	if e != nil {
		t.Cleanup(e.Close)
	}
	return e, err
}

func gateway(port int) demux.Peer {
	return demux.Peer{Host: far, Signalled: netip.AddrPortFrom(far, uint16(port))}
}

// talk places one whose audio comes from where it has said.
func talk(t *testing.T, ports *Ports, peer demux.Peer) *Endpoint {
	t.Helper()
	e, err := offer(t, ports, peer)
	must(t, err)
	peer.Source = peer.Signalled
	e.Expect(peer)
	return e
}

func TestManyCallsNeedFewPorts(t *testing.T) {
	const calls = 1000
	for _, size := range []int{8, 200} {
		ports := rangeOf(t, size)
		first := talk(t, ports, gateway(2000))
		for i := range calls - 1 {
			talk(t, ports, gateway(2001+i))
		}
		if want := min(size/2, (calls-1)/first.pair.room+1); ports.InUse() != want {
			t.Errorf("of %d ports, %d pairs are in use, want %d", size, ports.InUse(), want)
		}
	}
}

func TestGatewayWithOnePort(t *testing.T) {
	ports := rangeOf(t, 8)
	for range 4 {
		talk(t, ports, gateway(6000))
	}
	if _, err := offer(t, ports, gateway(6000)); !errors.Is(err, ErrNoPort) || ports.InUse() != 4 {
		t.Errorf("four calls have %d pairs, and the fifth: %v", ports.InUse(), err)
	}
	for i := range 100 {
		named := gateway(7000)
		named.SSRC = uint32(1 + i)
		talk(t, ports, named)
	}
}

func TestCallersBehindANATTakeTurns(t *testing.T) {
	ports := rangeOf(t, 2)
	synctest.Test(t, func(t *testing.T) {
		phone := demux.Peer{Host: far, Signalled: netip.MustParseAddrPort("192.168.1.2:4000")}
		first, err := offer(t, ports, phone)
		must(t, err)
		placed := make(chan error, 2)
		for range 2 {
			go func() { _, err := offer(t, ports, phone); placed <- err }()
		}
		synctest.Wait()
		if len(placed) != 0 {
			t.Fatalf("one did not wait for the first to be found: %v", <-placed)
		}
		found := phone
		found.Source = netip.AddrPortFrom(far, 50000)
		first.Expect(found)
		synctest.Wait()
		if len(placed) != 1 {
			t.Fatalf("%d have come after the first, want 1", len(placed))
		}
		must(t, <-placed)
		if err := <-placed; !errors.Is(err, ErrNoPort) {
			t.Errorf("the third, while the second sends nothing: %v", err)
		}
	})
}

func TestSymmetricGatewayDoesNotWait(t *testing.T) {
	ports := rangeOf(t, 2)
	synctest.Test(t, func(t *testing.T) {
		begun := time.Now()
		talk(t, ports, gateway(2000))
		for i := range 10 {
			_, err := offer(t, ports, gateway(2001+i))
			must(t, err)
		}
		if waited := time.Since(begun); waited > 0 {
			t.Errorf("its calls have waited for %v", waited)
		}
	})
}
