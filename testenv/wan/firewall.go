package wan

import (
	"encoding/binary"
	"fmt"
	"net/netip"
)

// maxConnections bounds a firewall's connection table. Further connections are blocked.
const maxConnections = 65536

// firewall is a stateful TCP filter between two sites. It passes only connections opened since its creation. So a new one silently kills
// all existing connections, like a restart or a failover without state.
type firewall map[connection]struct{}

// connection is a TCP connection, from its initiator.
type connection struct{ from, to netip.AddrPort }

// Flags of TCP (RFC 9293 section 3.1).
const (
	synFlag = 1 << 1
	ackFlag = 1 << 4
)

// passes reports whether a packet may pass. One that opens a connection passes, and registers it.
func (f firewall) passes(h header, packet []byte) bool {
	if f == nil || h.protocol != TCP || !h.ports {
		return true
	}
	c := connection{netip.AddrPortFrom(h.from, h.source), netip.AddrPortFrom(h.to, h.target)}
	if flags := tcpFlags(packet); flags&synFlag != 0 && flags&ackFlag == 0 && len(f) < maxConnections {
		f[c] = struct{}{}
	}
	_, begun := f[c]
	_, answered := f[connection{c.to, c.from}]
	return begun || answered
}

// tcpFlags are those of an IPv4 packet with TCP; 0 if it is too short.
func tcpFlags(packet []byte) byte {
	const at = 12 // of the data offset and the flags, in the TCP header
	if begin := int(packet[0]&15)*4 + at; len(packet) >= begin+2 {
		return byte(binary.BigEndian.Uint16(packet[begin:]))
	}
	return 0
}

// Forget drops the TCP connection state of a firewall between two sites. Existing connections are blocked in both directions; new ones
// pass.
func (r *Router) Forget(one, other string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	there, back := r.paths[Link{one, other}], r.paths[Link{other, one}]
	if there == nil {
		return fmt.Errorf("there is no link between %s and %s", one, other)
	}
	there.firewall = firewall{}
	back.firewall = there.firewall
	return nil
}
