package sockets

import (
	"net/netip"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/media/uring"
)

// Method is the system call by which a Writer sends.
type Method string

const (
	OneByOne Method = "sendto"
	Messages Method = "sendmmsg" // and io_uring, if available, for the datagrams of many sockets
	Ring     Method = "io_uring"
)

var probeRing = sync.OnceValue(uring.Probe)

// trials is how many batches are sent by each method. The quickest counts, which nothing has interrupted.
const trials = 8

// Fastest finds the method that sends batches best on this machine, by a few milliseconds of datagrams over loopback. It is
// OneByOne if no other works.
func Fastest() Method {
	s, err := openSocket(netip.MustParseAddrPort("127.0.0.1:0"))
	if err != nil {
		return Messages
	}
	defer s.close()
	e := &Endpoint{pair: &pair{rtp: s}}
	e.users.Store(1)
	methods := []Method{Messages}
	if probeRing() == nil {
		methods = append(methods, Ring)
	}
	best, least := OneByOne, time.Hour
	r, packet := NewReader(), make([]byte, 12+160)
	for _, m := range methods {
		w := NewWriter(m)
		for range trials {
			begun := time.Now()
			for range together {
				_ = w.Send(e, packet, s.local) // a failed send shows as a missing datagram
			}
			w.Flush()
			if took := time.Since(begun); r.receive(s) > 0 && took < least {
				best, least = m, took
			}
		}
		_ = w.Close() // it was only tried
	}
	return best
}
