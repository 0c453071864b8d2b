package signaling

import (
	"bytes"
	"net/netip"
	"slices"

	"github.com/conclave-voice/conclave/media/addresses"
)

// source is the return path of a UDP request.
type source struct {
	answers netip.AddrPort // where responses go
	nat     bool           // the sender is behind a NAT
}

// sourceOf reads the first Via of a datagram. Responses go to the Via's port, or with rport to the source port (RFC 3261 section 18.2.2,
// RFC 3581 section 4). They also go there if a NAT is detected, or they would not arrive. The address is always the source's, regardless
// of maddr, so nothing is sent to third parties.
func sourceOf(raw []byte, from netip.AddrPort) source {
	s := source{answers: from}
	top, _, _ := cutValue(firstVia(raw), ',')
	v, err := parseVia(top)
	if err != nil {
		return s
	}
	if host, err := netip.ParseAddr(v.host); err == nil {
		s.nat = addresses.Private(host) && !sameNetwork(host, from.Addr())
	}
	if _, symmetric := v.param("rport"); !symmetric && !s.nat {
		s.answers = netip.AddrPortFrom(from.Addr(), hop{network: "UDP", port: v.port}.usualPort())
	}
	return s
}

// sameNetwork reports whether two addresses are in one network, which rules out a NAT between them. A server may well send from another
// address than it names.
func sameNetwork(a, b netip.Addr) bool {
	bits := 24
	if a.Is6() {
		bits = 64
	}
	network, err := a.WithZone("").Prefix(bits)
	return err == nil && network.Contains(b.WithZone(""))
}

// firstVia returns the first Via field of a request, or "" for any other message.
func firstVia(raw []byte) string {
	raw = bytes.TrimLeft(raw, "\r\n")
	if bytes.HasPrefix(raw, []byte("SIP/2.0 ")) {
		return ""
	}
	value, found := []byte(nil), false
	for line := range bytes.SplitSeq(raw, []byte("\r\n")) {
		folded := len(line) > 0 && (line[0] == ' ' || line[0] == '\t')
		switch name, rest, _ := bytes.Cut(line, []byte(":")); {
		case len(line) == 0 || found && !folded:
			return string(value)
		case found:
			value = append(append(value, ' '), bytes.TrimSpace(line)...)
		case len(name) <= len("via ") && fieldKey(string(bytes.TrimSpace(name))) == "via":
			value, found = slices.Clip(rest), true
		}
	}
	return string(value)
}

// isUnroutable reports whether a Contact is unusable from here, so that requests must go to the peer's source address: it is local to a
// network or machine that is not ours, as a NAT or the source shows. A Contact that names another host on purpose, such as a gateway
// beside the signalling one, is used.
func isUnroutable(contact, from netip.Addr, nat bool) bool {
	return contact != from && (!addresses.Plausible(contact, from) || nat && addresses.Private(contact))
}
