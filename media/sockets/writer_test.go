package sockets

import (
	"net/netip"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/conclave-voice/conclave/media/demux"
	"github.com/conclave-voice/conclave/media/uring"
)

// A call that ends while a datagram of it waits keeps its descriptor until that has left: whoever opens a socket meanwhile sends
// nothing of it.
func TestSocketsStayOpenUntilFlush(t *testing.T) {
	ports, w := rangeOf(t, 4), NewWriter(Messages)
	defer w.Close()
	from, err := ports.Open(local, demux.Peer{})
	must(t, err)
	to := open(t, ports)
	must(t, w.Send(from, []byte("last words"), to.Addr()))
	from.Close()
	if _, err := unix.Getsockname(from.pair.rtp.fd); err != nil || ports.InUse() != 2 {
		t.Fatalf("before the flush %d pairs are in use, and the socket: %v", ports.InUse(), err)
	}
	w.Flush()
	if _, err := unix.Getsockname(from.pair.rtp.fd); err != unix.EBADF || ports.InUse() != 1 {
		t.Errorf("after the flush %d pairs are in use, and the socket: %v", ports.InUse(), err)
	}
	if got := to.RTP(NewReader(), 2); len(got) != 1 || string(got[0].Data) != "last words" || got[0].From != from.Addr() {
		t.Errorf("got %v", got)
	}
}

// reluctant is a ring that takes nothing.
type reluctant struct{}

func (reluctant) Send(uint32, int, []byte, *unix.RawSockaddrInet6, uint32) bool { return true }
func (reluctant) Submit() (int, []uring.Failure, error)                         { return 0, nil, unix.EAGAIN }
func (reluctant) Close() error                                                  { return nil }

func TestADatagramThatFailsStopsNoOther(t *testing.T) {
	for name, w := range map[string]*Writer{"sendmmsg": NewWriter(Messages), "io_uring": NewWriter(Ring),
		"a ring that takes none": {method: Ring, ring: reluctant{}, waiting: make([]outgoing, 0, together)}} {
		ports := rangeOf(t, 4)
		from, to := open(t, ports), open(t, ports)
		must(t, w.Send(from, []byte("a"), to.Addr()))
		must(t, w.Send(from, []byte("bb"), netip.AddrPortFrom(local, 0)))
		must(t, w.Send(from, []byte("c"), to.Addr()))
		must(t, w.Close())
		got := to.RTP(NewReader(), 3)
		if packets, octets := from.Unsent(); len(got) != 2 || got[0].Data[0] != 'a' || got[1].Data[0] != 'c' || packets != 1 || octets != 2 {
			t.Errorf("%s: got %v; %d packets of %d octets were not sent", name, got, packets, octets)
		}
	}
}

func TestBatchesWorkOnLinux(t *testing.T) {
	if m := Fastest(); m != Messages && m != Ring {
		t.Errorf("packets would be sent by %s", m)
	}
}

func TestInboxIsBounded(t *testing.T) {
	var in inbox
	var out taken
	for i := range 1000 {
		in.put(append(make([]byte, 171), byte(i)), netip.MustParseAddrPort("[2001:db8::1]:4000"), 0)
	}
	kept := 0
	for got := in.take(&out, 32); len(got) > 0; got = in.take(&out, 32) {
		for _, d := range got {
			if d.Data[171] != byte(kept) || d.From.String() != "[2001:db8::1]:4000" {
				t.Fatalf("datagram %d is %v", kept, d)
			}
			kept++
		}
	}
	if kept != maxInbox/(envelope+172) || cap(in) > maxIdleInbox {
		t.Errorf("%d were kept, and %d octets are afterwards", kept, cap(in))
	}
}
