package demux

import (
	"cmp"
	"net/netip"
	"slices"

	"github.com/conclave-voice/conclave/internal/fault"
)

// stranger is the only call that a packet from an unknown address can be of, or nil.
func (t *Table[T]) stranger(p Packet) *Call[T] {
	seen := t.strangers.see(p, t.now)
	if len(t.holders[p.From]) > 0 {
		return nil // those who share the address have other SSRCs
	}
	if fault.Planted(fault.CallersMixedUp) && len(t.calls) > 0 {
		return t.calls[len(t.calls)-1]
	}
	began, host := seen.began, p.From.Addr()

	// A known stream goes on from elsewhere: a NAT has given it another port.
	if c, n := one(t.ssrcs[p.SSRC], func(c *Call[T]) bool { return follows(p.Sequence, c.sequence) }); n > 0 {
		return c
	}
	// A stream that was announced.
	if c, n := one(t.sought, func(c *Call[T]) bool {
		return p.SSRC != 0 && (c.peer.SSRC == p.SSRC && c.joined < began || c.peer.HeardSSRC == p.SSRC && c.peer.Heard == host)
	}); n > 0 {
		return c
	}
	if seen.likelyOrphan {
		return nil
	}
	// A first stream, from where it is expected. But a gateway may as well send the early media of a call that it has not answered.
	if c, n := one(t.sought, func(c *Call[T]) bool { return c.joined < began && (c.peer.at(host) || c.peer.anywhere()) }); n > 1 {
		return nil
	} else if n == 1 && c.peer.at(host) {
		if !c.peer.Hidden() && slices.ContainsFunc(t.sought, func(o *Call[T]) bool { return o != c && o.joined < began && !o.peer.Answered() }) {
			return nil
		}
		return c
	}
	if seen.orphan {
		return nil
	}
	// Or from elsewhere.
	if c, n := one(t.sought, func(c *Call[T]) bool { return c.joined < began }); n > 0 {
		return c
	}
	if c := t.Only(); c != nil && c.joined < began {
		return c
	}
	// A peer that has begun anew at another port, or that a stranger was faster than.
	c, _ := one(t.hosts[host], func(c *Call[T]) bool {
		return c.joined < began && (c.heard < began || c.peer.Source.Addr() != host)
	})
	return c
}

// How many packets of a doubtful stream, with no other of the call between them, show that it is the call's.
const (
	proof = 5
	// The stream has been that of another call, whose peer may send on for a moment.
	proofAfterAnother = 50
)

// changesTo says whether a new SSRC from a call's address is that call's. A gateway that sends all calls from one port may have another
// one here: one that has just ended, or that it has not answered yet.
func (t *Table[T]) changesTo(c *Call[T], p Packet) bool {
	if p.SSRC != 0 && (p.SSRC == c.peer.SSRC || p.SSRC == c.peer.HeardSSRC) {
		return true
	}
	rings := c.heard != 0 && slices.ContainsFunc(t.sought, func(o *Call[T]) bool { return !o.peer.Answered() && o.peer.Host == c.peer.Host })
	if !rings && t.strangers.of(stream{p.From, p.SSRC}) == nil {
		return true
	}
	s := t.strangers.see(p, t.now)
	if s.before < c.heard {
		s.inARow = 0
	}
	if s.inARow++; s.began <= c.joined {
		return s.inARow >= proofAfterAnother
	}
	return c.heard == 0 || s.inARow >= proof
}

// Age forgets the strangers that have sent nothing since it was last called. Call it every few seconds.
func (t *Table[T]) Age() { t.strangers.older, t.strangers.recent = t.strangers.recent, nil }

// follows says whether a sequence number goes on from another, with no more than the gap of RFC 3550 appendix A.1.
func follows(next, last uint16) bool { return next-last-1 < 3000 }

// misorder is how far a packet may be behind another of its stream (RFC 3550 appendix A.1).
const misorder = 100

// stream is what one source sends.
type stream struct {
	from netip.AddrPort
	ssrc uint32
}

// sighting is what is remembered of a stream that is no call's.
type sighting struct {
	began        moment // 0: before every call
	last, before moment // of its latest two packets
	sequence     uint16
	inARow       int
	orphan       bool // it may be of a call that has left before it was found
	likelyOrphan bool // and it comes from where that was expected
}

// maxStrangers bounds how many are remembered of one period. Further ones look new with each packet.
const maxStrangers = 4096

// strangers are the streams that are no call's, of this period and the one before.
type strangers struct {
	recent, older map[stream]*sighting
	spare         sighting // for one that finds no room
}

// of is what is remembered of a stream, or nil.
func (s *strangers) of(key stream) *sighting { return cmp.Or(s.recent[key], s.older[key]) }

// see takes note of a packet.
func (s *strangers) see(p Packet, now moment) *sighting {
	key := stream{p.From, p.SSRC}
	seen := s.recent[key]
	if seen == nil {
		seen = s.remember(key)
	}
	// Some telephones have one SSRC for all their calls.
	if seen.last == 0 || !follows(p.Sequence+misorder, seen.sequence) {
		*seen = sighting{began: now}
	}
	seen.before, seen.last, seen.sequence = seen.last, now, p.Sequence
	return seen
}

// remember brings a stream into this period.
func (s *strangers) remember(key stream) *sighting {
	if s.spare = (sighting{}); s.older[key] != nil {
		s.spare = *s.older[key]
	}
	if len(s.recent) >= maxStrangers {
		return &s.spare
	}
	if s.recent == nil {
		s.recent = map[stream]*sighting{}
	}
	s.recent[key] = new(s.spare)
	return s.recent[key]
}

// disown keeps the stream whose last packet this was from being taken for that of another call.
func (s *strangers) disown(p Packet) {
	*s.remember(stream{p.From, p.SSRC}) = sighting{last: 1, sequence: p.Sequence}
}

// orphan marks those that may be of a peer, whose call had joined at a moment.
func (s *strangers) orphan(p *Peer, joined moment) {
	for key, seen := range s.all {
		if seen.began > joined {
			seen.orphan, seen.likelyOrphan = true, seen.likelyOrphan || p.at(key.from.Addr()) || p.anywhere()
		}
	}
}

// from says whether one is remembered from an address.
func (s *strangers) from(a netip.AddrPort) bool {
	for key := range s.all {
		if key.from == a {
			return true
		}
	}
	return false
}

func (s *strangers) all(yield func(stream, *sighting) bool) {
	for _, period := range [...]map[stream]*sighting{s.recent, s.older} {
		for key, seen := range period {
			if !yield(key, seen) {
				return
			}
		}
	}
}
