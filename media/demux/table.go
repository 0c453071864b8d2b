package demux

import (
	"maps"
	"net/netip"
	"slices"
)

// Packet is what tells whose an RTP packet is.
type Packet struct {
	From     netip.AddrPort
	SSRC     uint32
	Sequence uint16
}

// moment orders what happens at a port: it counts the packets that have come there.
type moment uint64

// Call is one of those at a port.
type Call[T any] struct {
	// Of the last packet that came from one of its addresses.
	heard    moment // 0: none has come
	ssrc     uint32
	sequence uint16

	Value T // is its owner's

	peer   Peer
	joined moment
}

// Table has the calls at one port. Make it with NewTable.
type Table[T any] struct {
	now     moment
	calls   []*Call[T]
	sought  []*Call[T]
	holders index[netip.AddrPort, T] // in the order in which they came by the address
	hosts   index[netip.Addr, T]
	ssrcs   index[uint32, T]

	// What holders says, for one look: who has an address alone, and who has one stream from it.
	byAddress map[netip.AddrPort]*Call[T]
	byStream  map[stream]*Call[T]

	byUfrag map[string]*Call[T]

	strangers strangers
}

// NewTable makes one without calls.
func NewTable[T any]() *Table[T] {
	return &Table[T]{holders: index[netip.AddrPort, T]{}, hosts: index[netip.Addr, T]{}, ssrcs: index[uint32, T]{},
		byAddress: map[netip.AddrPort]*Call[T]{}, byStream: map[stream]*Call[T]{}, byUfrag: map[string]*Call[T]{}}
}

// Len is how many calls there are.
func (t *Table[T]) Len() int { return len(t.calls) }

// Calls are all. The list must not be changed.
func (t *Table[T]) Calls() []*Call[T] { return t.calls }

// Used says whether any RTP has come.
func (t *Table[T]) Used() bool { return t.now > 0 }

// Only is the call that has the port to itself, or nil.
func (t *Table[T]) Only() *Call[T] {
	if len(t.calls) != 1 {
		return nil
	}
	return t.calls[0]
}

// Add takes a call in, before its peer is told of the port. So no stream that has come until now is that call's.
func (t *Table[T]) Add(c *Call[T], p Peer) {
	c.joined = t.now
	t.calls = append(t.calls, c)
	t.Update(c, p)
}

// Update takes note of what is known of a call's peer now.
func (t *Table[T]) Update(c *Call[T], p Peer) {
	before, after := c.peer.addresses(), p.addresses()
	for _, a := range before {
		t.unroute(a)
		if !slices.Contains(after, a) {
			t.holders.remove(c, a)
			if c.heard != 0 {
				t.strangers.disown(Packet{a, c.ssrc, c.sequence})
			}
		}
	}
	for _, a := range after {
		if !slices.Contains(before, a) {
			t.unroute(a)
			t.holders.add(c, a)
		}
	}
	if delete(t.byUfrag, c.peer.Ufrag); p.Ufrag != "" {
		t.byUfrag[p.Ufrag] = c
	}
	t.hosts.remove(c, c.peer.hosts()...)
	t.hosts.add(c, p.hosts()...)
	if t.sought = without(t.sought, c); p.Sought() {
		t.sought = append(t.sought, c)
	}
	if seen := t.strangers.of(stream{p.Source, p.HeardSSRC}); seen != nil && !slices.Contains(before, p.Source) {
		t.adopt(c, p.HeardSSRC)
		c.heard, c.sequence = seen.last, seen.sequence
	}
	c.peer = p
	for _, a := range distinct(append(before, after...)...) {
		t.route(a)
	}
}

// Remove takes a call out. What its peer goes on sending is nobody's.
func (t *Table[T]) Remove(c *Call[T]) {
	if c.peer.Sought() {
		t.strangers.orphan(&c.peer, c.joined)
	}
	t.Update(c, Peer{})
	t.ssrcs.remove(c, c.ssrc)
	t.calls, t.sought = without(t.calls, c), without(t.sought, c)
}

// route settles who gets the packets from an address. Those who share one are told apart by SSRC. So is a node of ours from the
// start, whose next call may be heard before its SDP is here.
func (t *Table[T]) route(a netip.AddrPort) {
	holders := t.holders[a]
	if len(holders) == 1 && !(holders[0].peer.Exact && holders[0].peer.SSRC != 0) {
		t.byAddress[a] = holders[0]
		return
	}
	for _, c := range slices.Backward(holders) { // the first keeps what it has
		if c.peer.SSRC != 0 {
			t.byStream[stream{a, c.peer.SSRC}] = c
		} else if c == holders[0] && c.heard != 0 {
			t.byStream[stream{a, c.ssrc}] = c
		}
	}
}

func (t *Table[T]) unroute(a netip.AddrPort) {
	delete(t.byAddress, a)
	if len(t.byStream) > 0 {
		maps.DeleteFunc(t.byStream, func(s stream, _ *Call[T]) bool { return s.from == a })
	}
}

// Clashes says whether a call's SDP names an address that another call has had first, and no SSRC tells the two apart. Such a
// call must be sent nothing, for the peer could not tell them apart either.
func (t *Table[T]) Clashes(c *Call[T]) bool {
	holders := t.holders[c.peer.Signalled]
	at := slices.Index(holders, c)
	return at > 0 && !apart(&c.peer, holders[:at])
}

// apart says whether SSRCs in SDPs tell a peer from others at its address.
func apart[T any](p *Peer, others []*Call[T]) bool {
	return !slices.ContainsFunc(others, func(o *Call[T]) bool { return p.SSRC == 0 || o.peer.SSRC == 0 || p.SSRC == o.peer.SSRC })
}

// RTP is the call that a packet is of, or nil.
func (t *Table[T]) RTP(p Packet) *Call[T] {
	t.now++
	c := t.byAddress[p.From]
	if c == nil {
		if c = t.byStream[stream{p.From, p.SSRC}]; c == nil {
			return t.stranger(p)
		}
	}
	if c.heard == 0 || c.ssrc != p.SSRC {
		if !t.changesTo(c, p) {
			return nil
		}
		t.adopt(c, p.SSRC)
	}
	c.heard, c.sequence = t.now, p.Sequence
	return c
}

// adopt makes an SSRC that of a call.
func (t *Table[T]) adopt(c *Call[T], ssrc uint32) {
	t.ssrcs.remove(c, c.ssrc)
	t.ssrcs.add(c, ssrc)
	c.ssrc = ssrc
}

// RTCP is the call that a report is of, or nil. Behind a NAT it comes from any port, and is known by its sender's SSRC.
func (t *Table[T]) RTCP(from netip.AddrPort, sender uint32) *Call[T] {
	if c := t.Only(); c != nil {
		return c
	}
	if c, _ := one(t.ssrcs[sender], func(c *Call[T]) bool { return c.peer.at(from.Addr()) }); c != nil {
		return c
	}
	neighbours := t.hosts[from.Addr()]
	if c, _ := one(neighbours, func(c *Call[T]) bool { return c.peer.SSRC == sender && sender != 0 }); c != nil {
		return c
	}
	c, _ := one(neighbours, func(c *Call[T]) bool { return c.peer.RTCP == from || c.peer.Source == from || len(neighbours) == 1 })
	return c
}

// one is the call for which something holds, if that is just one, and for how many it holds.
func one[T any](calls []*Call[T], holds func(*Call[T]) bool) (found *Call[T], n int) {
	for _, c := range calls {
		if holds(c) {
			found = c
			n++
		}
	}
	if n > 1 {
		return nil, n
	}
	return found, n
}

// index finds calls by something that several may have.
type index[K comparable, T any] map[K][]*Call[T]

func (x index[K, T]) add(c *Call[T], keys ...K) {
	for _, k := range keys {
		x[k] = append(x[k], c)
	}
}

func (x index[K, T]) remove(c *Call[T], keys ...K) {
	for _, k := range keys {
		if x[k] = without(x[k], c); len(x[k]) == 0 {
			delete(x, k)
		}
	}
}

func without[T any](calls []*Call[T], c *Call[T]) []*Call[T] {
	if i := slices.Index(calls, c); i >= 0 {
		return slices.Delete(calls, i, i+1)
	}
	return calls
}
