package demux

import (
	"encoding/binary"
	"net/netip"
	"slices"
)

// UDPTL begins with its sequence number, so its first octet may be that of RTP, RTCP, STUN or DTLS. It has no SSRC either. It is known
// by its structure and its source.

// IsUDPTL reports whether a datagram has the structure of a UDPTL packet (ITU-T T.38 section 9.1). Padding may follow.
func IsUDPTL(b []byte) bool {
	const redundancy, parity = 0x00, 0x80
	if len(b) < 3 || b[2] == 0 {
		return false
	}
	switch b = skipField(b[2:]); {
	case len(b) > 0 && b[0] == redundancy:
		b = b[1:]
	case len(b) > 0 && b[0] == parity:
		b = skipField(b[1:]) // the number of packets that each entry covers
	default:
		return false
	}
	if len(b) == 0 {
		return false
	}
	entries, rest := b[0], b[1:]
	for range entries {
		rest = skipField(rest)
	}
	return rest != nil
}

// skipField returns what follows a length of one or two octets and its content (ITU-T X.691), or nil if b is too short.
func skipField(b []byte) []byte {
	end := len(b) + 1
	switch {
	case len(b) >= 1 && b[0] < 0x80:
		end = 1 + int(b[0])
	case len(b) >= 2 && b[0] < 0xc0:
		end = 2 + int(binary.BigEndian.Uint16(b)&0x3fff)
	}
	if end > len(b) {
		return nil
	}
	return b[end:]
}

// Faxes reports whether the call's peer has agreed to send UDPTL in place of RTP.
func (c *Call[T]) Faxes() bool { return c.peer.Fax }

// ExpectFax sets whether a call's peer may send UDPTL. It may from our offer on.
func (t *Table[T]) ExpectFax(c *Call[T], expected bool) {
	if !expected {
		t.faxes = without(t.faxes, c)
	} else if !slices.Contains(t.faxes, c) {
		t.faxes, c.faxSince = append(t.faxes, c), t.now
	}
}

// UDPTL returns the call that a datagram is a fax packet of, or nil.
func (t *Table[T]) UDPTL(from netip.AddrPort, b []byte) *Call[T] {
	if len(t.faxes) == 0 || !IsUDPTL(b) {
		return nil
	}
	if c := t.Only(); c != nil {
		return c
	}
	t.now++
	began := t.unknownStreams.see(Packet{From: from, Sequence: binary.BigEndian.Uint16(b)}, t.now).began
	holders := t.holders[from]
	c, _ := one(t.faxes, func(c *Call[T]) bool {
		if len(holders) > 0 {
			return slices.Contains(holders, c)
		}
		return (!c.peer.Fax || c.peer.Unlatched()) && c.peer.at(from.Addr()) && c.faxSince < began
	})
	return c
}
