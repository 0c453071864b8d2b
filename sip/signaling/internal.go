package signaling

import (
	"errors"
	"net"
	"net/netip"
	"sync"

	"github.com/emiago/sipgo/sip"
)

// Internal is the Network of the flow by which an endpoint calls itself. Its messages never reach a socket, and no URI selects it, so
// nobody outside the process can send or read them. Use it in DialRequest.Flow.
const Internal = "INTERNAL"

// maxInternalQueue is how many messages may wait on that flow. A call has only a few in flight.
const maxInternalQueue = 4096

var errInternalQueueFull = errors.New("the queue of internal SIP messages is full")

// Internal reports whether the endpoint itself is at the other end.
func (f Flow) Internal() bool { return f.Network == Internal }

func isInternal(f flow) bool { return f.network() == Internal }

// internalFlow passes an endpoint's messages to its own dispatcher, in order.
type internalFlow struct {
	addr   netip.AddrPort // stands for both ends in Via and Contact
	queue  chan []byte
	closed chan struct{}
	once   sync.Once
}

func newInternalFlow(addr netip.AddrPort) *internalFlow {
	return &internalFlow{addr: addr, queue: make(chan []byte, maxInternalQueue), closed: make(chan struct{})}
}

func (f *internalFlow) network() string              { return Internal }
func (f *internalFlow) local() netip.AddrPort        { return f.addr }
func (f *internalFlow) remote() netip.AddrPort       { return f.addr }
func (f *internalFlow) alive() bool                  { return true }
func (f *internalFlow) LocalAddr() net.Addr          { return net.UDPAddrFromAddrPort(f.addr) }
func (f *internalFlow) Ref(int) int                  { return 1 }
func (f *internalFlow) TryClose() (int, error)       { return 1, nil }
func (f *internalFlow) Close() error                 { return nil }
func (f *internalFlow) WriteMsg(m sip.Message) error { return f.send(encode(m)) }

// send does not block, because the dispatcher sends responses too.
func (f *internalFlow) send(b []byte) error {
	select {
	case f.queue <- b:
		return nil
	default:
		return errInternalQueueFull
	}
}

// serve delivers messages until stop is called.
func (f *internalFlow) serve(receive func([]byte, flow)) {
	for {
		select {
		case raw := <-f.queue:
			receive(raw, f)
		case <-f.closed:
			return
		}
	}
}

func (f *internalFlow) stop() { f.once.Do(func() { close(f.closed) }) }
