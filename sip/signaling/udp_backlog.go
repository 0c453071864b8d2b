package signaling

import (
	"bytes"
	"hash/maphash"
	"net/netip"
)

const (
	maxBacklog, maxBacklogBytes = 65_536, 32 << 20
	// readsPerRegister keeps the backlog moving while the socket never runs empty.
	readsPerRegister = 32
)

// registerBacklog holds REGISTER requests while their socket has more datagrams. When all phones return at once, the kernel's buffer
// would overflow, and drop the messages of calls too. Here those go first, and retransmissions are dropped unparsed.
type registerBacklog struct {
	seed    maphash.Seed
	queue   []datagram
	single  [1]datagram // the memory of the queue, except in a burst
	waiting map[datagramKey]bool
	bytes   int
	reads   int // since a request was last served
}

type datagram struct {
	text []byte
	flow flow
	key  datagramKey
}

type datagramKey struct {
	text   uint64
	sender netip.AddrPort
}

func newRegisterBacklog() *registerBacklog {
	return &registerBacklog{seed: maphash.MakeSeed(), waiting: map[datagramKey]bool{}}
}

// receive passes a copy of a datagram to serve, now or later.
func (b *registerBacklog) receive(text []byte, f flow, serve func([]byte, flow)) {
	if !isRegister(text) {
		serve(bytes.Clone(text), f)
	} else if key := (datagramKey{maphash.Bytes(b.seed, text), f.remote()}); !b.waiting[key] {
		b.queue = append(b.queue, datagram{bytes.Clone(text), f, key})
		b.waiting[key] = true
		b.bytes += len(text)
	}
	b.reads++
	for !b.empty() && (b.reads >= readsPerRegister || len(b.queue) > maxBacklog || b.bytes > maxBacklogBytes) {
		b.serveOldest(serve)
	}
}

func (b *registerBacklog) empty() bool { return len(b.queue) == 0 }

// serveOldest needs a backlog that is not empty.
func (b *registerBacklog) serveOldest(serve func([]byte, flow)) {
	oldest := b.queue[0]
	b.queue[0] = datagram{}
	if len(b.queue) == 1 {
		b.queue = b.single[:0]
	} else {
		b.queue = b.queue[1:]
	}
	b.bytes, b.reads = b.bytes-len(oldest.text), 0
	delete(b.waiting, oldest.key)
	serve(oldest.text, oldest.flow)
}
