package demux

import (
	"encoding/binary"
	"net/netip"
	"strings"
)

// Encrypted calls send STUN and DTLS before RTP. The first octet identifies the protocol (RFC 7983).

// IsSTUN reports whether a datagram looks like an ICE check.
func IsSTUN(b []byte) bool {
	const magicCookie = 0x2112A442
	return len(b) >= stunHeader && b[0] < 4 && binary.BigEndian.Uint32(b[4:]) == magicCookie
}

const stunHeader = 20

// IsDTLS reports whether a datagram is a DTLS record.
func IsDTLS(b []byte) bool { return len(b) > 0 && b[0] >= 20 && b[0] <= 63 }

// STUN returns the call that an ICE check addresses, or nil. That call must verify the password.
func (t *Table[T]) STUN(b []byte) *Call[T] { return t.byUfrag[Ufrag(b)] }

// Ufrag returns our part of the user name in a check, or "".
func Ufrag(b []byte) string {
	const username = 6
	for b = b[stunHeader:]; len(b) >= 4; {
		kind, length := binary.BigEndian.Uint16(b), min(int(binary.BigEndian.Uint16(b[2:])), len(b)-4)
		if kind == username {
			ours, _, _ := strings.Cut(string(b[4:4+length]), ":")
			return ours
		}
		b = b[min(4+(length+3)&^3, len(b)):]
	}
	return ""
}

// DTLS returns the call that a handshake record belongs to, or nil. With the wrong call the handshake fails, because the certificate
// differs.
func (t *Table[T]) DTLS(from netip.AddrPort) *Call[T] {
	if holders := t.holders[from]; len(holders) > 0 {
		return holders[0]
	}
	if c, n := one(t.unlatched, func(c *Call[T]) bool { return c.peer.at(from.Addr()) }); n > 0 {
		return c
	}
	c, _ := one(t.unlatched, func(*Call[T]) bool { return true })
	return c
}
