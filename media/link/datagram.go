package link

import "sync"

// A hub also carries opaque datagrams. Faxes use the hub of the voices, and video one with a socket of its own.

// Deliver replaces Config.Deliver.
func (h *Hub) Deliver(to func(node string, content []byte)) { h.deliver.Store(&to) }

var buffers = sync.Pool{New: func() any { return new([maxDatagram]byte) }}

// Send encrypts and sends a datagram. It is lost while the keys are being exchanged. While the link is down it also takes the
// detour, so it may arrive twice, from the third node, and at other nodes that use the same detour.
func (h *Hub) Send(node string, content []byte) {
	l, err := h.link(node)
	if err != nil {
		return
	}
	b := buffers.Get().(*[maxDatagram]byte)
	defer buffers.Put(b)
	// A node that has restarted has other keys and another port, and does not greet us if it only wants to receive.
	l.Want()
	if l.Lost() > 4*keepAliveInterval {
		l.greet()
	}
	l.send(b[:0], [headerLength]byte{0: 2 << 6, 1: opaque}, content)
	if by := l.detour.Load(); by != nil && l.Lost() > 3*keepAliveInterval {
		by.send(b[:0], [headerLength]byte{0: 2 << 6, 1: opaqueDetour}, content)
	}
}

// opaque is the payload type of such datagrams, and opaqueDetour that on their way to a third node.
const opaque, opaqueDetour = 127, 126
