package demux

import (
	"encoding/binary"
	"net/netip"
	"strings"
)

// What encrypted calls send before their RTP. Its first octet tells what it is (RFC 7983).

// IsSTUN says whether a datagram is a check of ICE, by its looks.
func IsSTUN(b []byte) bool {
	const magicCookie = 0x2112A442
	return len(b) >= stunHeader && b[0] < 4 && binary.BigEndian.Uint32(b[4:]) == magicCookie
}

const stunHeader = 20

// IsDTLS says whether it is part of a handshake.
func IsDTLS(b []byte) bool { return len(b) > 0 && b[0] >= 20 && b[0] <= 63 }

// STUN is the call that a check asks for, or nil. Whether it knows the password is for that call to see.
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

// DTLS is the call that a part of a handshake is of, or nil. With the wrong call it would fail, for the certificate is another.
func (t *Table[T]) DTLS(from netip.AddrPort) *Call[T] {
	if holders := t.holders[from]; len(holders) > 0 {
		return holders[0]
	}
	if c, n := one(t.sought, func(c *Call[T]) bool { return c.peer.at(from.Addr()) }); n > 0 {
		return c
	}
	c, _ := one(t.sought, func(*Call[T]) bool { return true })
	return c
}
