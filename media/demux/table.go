package demux

import (
	"maps"
	"net/netip"
	"slices"
)

// Packet holds the fields by which an RTP packet is demultiplexed.
type Packet struct {
	From     netip.AddrPort
	SSRC     uint32
	Sequence uint16
	Type     uint8 // of its payload
}

// moment is a port's logical clock: the number of packets received.
type moment uint64

// Call is a call's entry in a Table.
type Call[T any] struct {
	// Of the last packet that came from one of its addresses.
	heard    moment // 0: none yet
	ssrc     uint32
	sequence uint16

	outlived uint8 // periods of Age for which a call from its host that has left the port may still send reports

	Value T // for the owner's use

	peer     Peer
	joined   moment
	faxSince moment // see ExpectFax
}

// Table has the calls at one port. Make it with NewTable.
type Table[T any] struct {
	now       moment
	calls     []*Call[T]
	unlatched []*Call[T]
	faxes     []*Call[T]               // see ExpectFax
	holders   index[netip.AddrPort, T] // in the order in which they acquired the address
	hosts     index[netip.Addr, T]
	ssrcs     index[uint32, T]

	// Derived from holders, for a single lookup: the calls that own an address, and those that own one stream from it.
	byAddress map[netip.AddrPort]*Call[T]
	byStream  map[stream]*Call[T]

	byUfrag map[string]*Call[T]

	unknownStreams unknownStreams
}

// NewTable returns an empty table.
func NewTable[T any]() *Table[T] {
	return &Table[T]{holders: index[netip.AddrPort, T]{}, hosts: index[netip.Addr, T]{}, ssrcs: index[uint32, T]{},
		byAddress: map[netip.AddrPort]*Call[T]{}, byStream: map[stream]*Call[T]{}, byUfrag: map[string]*Call[T]{}}
}

// Len returns the number of calls.
func (t *Table[T]) Len() int { return len(t.calls) }

// Calls returns all calls. The list must not be changed.
func (t *Table[T]) Calls() []*Call[T] { return t.calls }

// Used reports whether any RTP has arrived.
func (t *Table[T]) Used() bool { return t.now > 0 }

// Only returns the port's sole call, or nil.
func (t *Table[T]) Only() *Call[T] {
	if len(t.calls) != 1 {
		return nil
	}
	return t.calls[0]
}

// Add adds a call, before its peer learns the port. So no earlier stream belongs to it.
func (t *Table[T]) Add(c *Call[T], p Peer) {
	c.joined, c.outlived = t.now, 0
	t.calls = append(t.calls, c)
	t.Update(c, p)
}

// Update replaces the description of a call's peer.
func (t *Table[T]) Update(c *Call[T], p Peer) {
	before, after := c.peer.addresses(), p.addresses()
	for _, a := range before {
		t.unroute(a)
		if !slices.Contains(after, a) {
			t.holders.remove(c, a)
			if c.heard != 0 {
				t.unknownStreams.disown(Packet{From: a, SSRC: c.ssrc, Sequence: c.sequence})
			}
		}
	}
	for _, a := range after {
		if !slices.Contains(before, a) {
			t.unroute(a)
			t.holders.add(c, a)
		}
	}
	delete(t.byUfrag, c.peer.Ufrag)
	if p.Ufrag != "" {
		t.byUfrag[p.Ufrag] = c
	}
	t.hosts.remove(c, c.peer.hosts()...)
	t.hosts.add(c, p.hosts()...)
	t.unlatched = without(t.unlatched, c)
	if p.Unlatched() {
		t.unlatched = append(t.unlatched, c)
	}
	if seen := t.unknownStreams.of(stream{p.Source, p.HeardSSRC}); seen != nil && !slices.Contains(before, p.Source) {
		t.adopt(c, p.HeardSSRC)
		c.heard, c.sequence = seen.last, seen.sequence
	}
	if p.Fax != c.peer.Fax {
		t.ExpectFax(c, p.Fax)
	}
	c.peer = p
	for _, a := range distinct(append(before, after...)...) {
		t.route(a)
	}
}

// lingering is for how many periods of Age the peer of an ended call may send reports. They are well within the media timeout.
const lingering = 3

// Remove removes a call. Further packets from its peer match no call.
func (t *Table[T]) Remove(c *Call[T]) {
	if c.peer.Unlatched() {
		t.unknownStreams.orphan(&c.peer, c.joined)
	}
	for _, host := range c.peer.hosts() {
		for _, neighbour := range t.hosts[host] {
			neighbour.outlived = lingering
		}
	}
	t.Update(c, Peer{})
	t.ExpectFax(c, false)
	t.ssrcs.remove(c, c.ssrc)
	t.calls, t.unlatched = without(t.calls, c), without(t.unlatched, c)
}

// route assigns the packets from an address. Calls that share one are distinguished by SSRC. Calls from our own nodes always are, because
// a node's next call may send RTP before its SDP arrives.
func (t *Table[T]) route(a netip.AddrPort) {
	holders := t.holders[a]
	if len(holders) == 1 && !(holders[0].peer.Exact && holders[0].peer.SSRC != 0) {
		t.byAddress[a] = holders[0]
		return
	}
	for _, c := range slices.Backward(holders) { // the earliest holder wins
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

// Clashes reports whether a call's SDP names an address that another call had first, and no SSRC distinguishes them. Nothing must be sent
// for such a call, because the peer could not distinguish them either.
func (t *Table[T]) Clashes(c *Call[T]) bool {
	holders := t.holders[c.peer.Signalled]
	at := slices.Index(holders, c)
	return at > 0 && !distinguishable(&c.peer, holders[:at])
}

// distinguishable reports whether signalled SSRCs separate a peer from the others at its address.
func distinguishable[T any](p *Peer, others []*Call[T]) bool {
	return !slices.ContainsFunc(others, func(o *Call[T]) bool { return p.SSRC == 0 || o.peer.SSRC == 0 || p.SSRC == o.peer.SSRC })
}

// RTP returns the call that a packet belongs to, or nil.
func (t *Table[T]) RTP(p Packet) *Call[T] {
	t.now++
	c := t.byAddress[p.From]
	if c == nil {
		if c = t.byStream[stream{p.From, p.SSRC}]; c == nil {
			return t.matchUnknown(p)
		}
	}
	if c.heard == 0 || c.ssrc != p.SSRC {
		if t.isEventBesideAudio(c, p) {
			return c
		}
		if !t.changesTo(c, p) {
			return nil
		}
		t.adopt(c, p.SSRC)
	}
	c.heard, c.sequence = t.now, p.Sequence
	return c
}

// isEventBesideAudio reports whether a packet from a call's address is a telephone event in a stream of its own. Such a stream does not
// replace the audio, so it could never prove itself as a new SSRC does. A stream of another call would have carried audio too.
func (t *Table[T]) isEventBesideAudio(c *Call[T], p Packet) bool {
	isEvent := p.Type != 0 && slices.Contains(c.peer.Events[:], p.Type)
	return c.heard != 0 && isEvent && t.unknownStreams.of(stream{p.From, p.SSRC}) == nil
}

// adopt assigns an SSRC to a call.
func (t *Table[T]) adopt(c *Call[T], ssrc uint32) {
	t.ssrcs.remove(c, c.ssrc)
	t.ssrcs.add(c, ssrc)
	c.ssrc = ssrc
}

// RTCP returns the call that a report belongs to, or nil. Behind a NAT it may come from any port, and is matched by its sender's SSRC.
// A report is a sign of life, up to which a vanished caller is charged. So the last report of an ended call must not reach its neighbour.
func (t *Table[T]) RTCP(from netip.AddrPort, sender uint32) *Call[T] {
	if c := t.Only(); c != nil && c.outlived == 0 {
		return c
	}
	if c, _ := one(t.ssrcs[sender], func(c *Call[T]) bool { return c.peer.at(from.Addr()) }); c != nil {
		return c
	}
	neighbours := t.hosts[from.Addr()]
	if c, _ := one(neighbours, func(c *Call[T]) bool { return c.peer.SSRC == sender && sender != 0 }); c != nil {
		return c
	}
	c, _ := one(neighbours, func(c *Call[T]) bool { return c.peer.reportsFrom(from) || len(neighbours) == 1 && c.outlived == 0 })
	return c
}

// one returns the call that satisfies holds, if it is unique, and the number of matches.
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

// index maps a non-unique key to calls.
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
