package demux

import (
	"cmp"
	"net/netip"
	"slices"

	"github.com/conclave-voice/conclave/internal/fault"
)

// matchUnknown returns the only call that a packet from an unknown address can belong to, or nil.
func (t *Table[T]) matchUnknown(p Packet) *Call[T] {
	seen := t.unknownStreams.see(p, t.now)
	if len(t.holders[p.From]) > 0 {
		return nil // the calls at this address have other SSRCs
	}
	if fault.Planted(fault.CallersMixedUp) && len(t.calls) > 0 {
		return t.calls[len(t.calls)-1]
	}
	began, host := seen.began, p.From.Addr()

	// A known stream has moved: a NAT has changed its port.
	if c, n := one(t.ssrcs[p.SSRC], func(c *Call[T]) bool { return follows(p.Sequence, c.sequence) }); n > 0 {
		return c
	}
	// A stream that was announced.
	if c, n := one(t.unlatched, func(c *Call[T]) bool {
		return p.SSRC != 0 && (c.peer.SSRC == p.SSRC && c.joined < began || c.peer.HeardSSRC == p.SSRC && c.peer.Heard == host)
	}); n > 0 {
		return c
	}
	if seen.likelyOrphan {
		return nil
	}
	// A first stream from the expected host. But a gateway may also send early media for a call that it has not answered.
	if c, n := one(t.unlatched, func(c *Call[T]) bool { return c.joined < began && (c.peer.at(host) || c.peer.anywhere()) }); n > 1 {
		return nil
	} else if n == 1 && c.peer.at(host) {
		if !c.peer.Hidden() && slices.ContainsFunc(t.unlatched, func(o *Call[T]) bool { return o != c && o.joined < began && !o.peer.Answered() }) {
			return nil
		}
		return c
	}
	if seen.orphan {
		return nil
	}
	// Or from elsewhere.
	if c, n := one(t.unlatched, func(c *Call[T]) bool { return c.joined < began }); n > 0 {
		return c
	}
	if c := t.Only(); c != nil && c.joined < began {
		return c
	}
	// A peer that has restarted at another port, or whose call latched onto another source first.
	c, _ := one(t.hosts[host], func(c *Call[T]) bool {
		return c.joined < began && (c.heard < began || c.peer.Source.Addr() != host)
	})
	return c
}

// How many consecutive packets of an ambiguous stream, with no other packet of the call between them, assign it to the call.
const (
	proof = 5
	// The stream belonged to another call, whose peer may briefly keep sending.
	proofAfterAnother = 50
)

// changesTo reports whether a new SSRC from a call's address belongs to that call. A gateway that sends from one port may have another
// call here, just ended or not yet answered.
func (t *Table[T]) changesTo(c *Call[T], p Packet) bool {
	if p.SSRC != 0 && (p.SSRC == c.peer.SSRC || p.SSRC == c.peer.HeardSSRC) {
		return true
	}
	rings := c.heard != 0 && slices.ContainsFunc(t.unlatched, func(o *Call[T]) bool { return !o.peer.Answered() && o.peer.Host == c.peer.Host })
	if !rings && t.unknownStreams.of(stream{p.From, p.SSRC}) == nil {
		return true
	}
	s := t.unknownStreams.see(p, t.now)
	if s.before < c.heard {
		s.inARow = 0
	}
	s.inARow++
	if s.began <= c.joined {
		return s.inARow >= proofAfterAnother
	}
	return c.heard == 0 || s.inARow >= proof
}

// Age forgets the unknown streams that have been idle since the last Age, and the calls that left long ago. Call it every few seconds.
func (t *Table[T]) Age() {
	t.unknownStreams.older, t.unknownStreams.recent = t.unknownStreams.recent, nil
	for _, c := range t.calls {
		if c.outlived > 0 {
			c.outlived--
		}
	}
}

// follows reports whether next follows last within the maximum gap of RFC 3550 appendix A.1.
func follows(next, last uint16) bool { return next-last-1 < 3000 }

// misorder is how far a packet may be behind another of its stream (RFC 3550 appendix A.1).
const misorder = 100

// stream identifies an RTP source.
type stream struct {
	from netip.AddrPort
	ssrc uint32
}

// sighting records a stream that belongs to no call.
type sighting struct {
	began        moment // 0: before every call
	last, before moment // of its latest two packets
	sequence     uint16
	inARow       int
	orphan       bool // may belong to a call that left before it was latched
	likelyOrphan bool // and comes from that call's expected host
}

// maxUnknownStreams bounds the streams recorded per period. Further ones look new with each packet.
const maxUnknownStreams = 4096

// unknownStreams holds the streams without a call, of this period and the previous one.
type unknownStreams struct {
	recent, older map[stream]*sighting
	spare         sighting // used when the table is full
}

// of returns a stream's record, or nil.
func (s *unknownStreams) of(key stream) *sighting { return cmp.Or(s.recent[key], s.older[key]) }

// see records a packet.
func (s *unknownStreams) see(p Packet, now moment) *sighting {
	key := stream{p.From, p.SSRC}
	seen := s.recent[key]
	if seen == nil {
		seen = s.remember(key)
	}
	// Some phones use one SSRC for all their calls.
	if seen.last == 0 || !follows(p.Sequence+misorder, seen.sequence) {
		*seen = sighting{began: now}
	}
	seen.before, seen.last, seen.sequence = seen.last, now, p.Sequence
	return seen
}

// remember brings a stream into this period.
func (s *unknownStreams) remember(key stream) *sighting {
	s.spare = (sighting{})
	if s.older[key] != nil {
		s.spare = *s.older[key]
	}
	if len(s.recent) >= maxUnknownStreams {
		return &s.spare
	}
	if s.recent == nil {
		s.recent = map[stream]*sighting{}
	}
	s.recent[key] = new(s.spare)
	return s.recent[key]
}

// disown prevents the stream whose last packet was p from being matched to another call.
func (s *unknownStreams) disown(p Packet) {
	*s.remember(stream{p.From, p.SSRC}) = sighting{last: 1, sequence: p.Sequence}
}

// orphan marks the streams that may belong to p, whose call was added at joined.
func (s *unknownStreams) orphan(p *Peer, joined moment) {
	for key, seen := range s.all {
		if seen.began > joined {
			seen.orphan, seen.likelyOrphan = true, seen.likelyOrphan || p.at(key.from.Addr()) || p.anywhere()
		}
	}
}

// from reports whether a stream from the address is recorded.
func (s *unknownStreams) from(a netip.AddrPort) bool {
	for key := range s.all {
		if key.from == a {
			return true
		}
	}
	return false
}

func (s *unknownStreams) all(yield func(stream, *sighting) bool) {
	for _, period := range [...]map[stream]*sighting{s.recent, s.older} {
		for key, seen := range period {
			if !yield(key, seen) {
				return
			}
		}
	}
}
