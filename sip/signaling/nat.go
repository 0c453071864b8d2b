package signaling

import (
	"bytes"
	"net/netip"
	"slices"

	"github.com/conclave-voice/conclave/media/addresses"
)

// source is what a request that came by UDP tells of the way back to who sent it.
type source struct {
	answers netip.AddrPort // where responses go
	nat     bool           // there is one in between
}

// sourceOf reads the first Via of a datagram. Responses go to its port, unless it asks by rport
// for that which the request came from (RFC 3261 section 18.2.2, RFC 3581 section 4). They go there
// too where a NAT is seen: nobody behind it could hear them otherwise. The address is always that
// of who asked, whatever maddr says: nothing is sent to third parties.
func sourceOf(raw []byte, from netip.AddrPort) source {
	s := source{answers: from}
	top, _, _ := cutValue(firstVia(raw), ',')
	v, err := parseVia(top)
	if err != nil {
		return s
	}
	if host, err := netip.ParseAddr(v.host); err == nil {
		s.nat = addresses.Private(host) && !near(host, from.Addr())
	}
	if _, symmetric := v.param("rport"); !symmetric && !s.nat {
		s.answers = netip.AddrPortFrom(from.Addr(), uint16(portOrDefault(v.port)))
	}
	return s
}

// near says whether two addresses are of one network, so that no NAT is between them: it has
// different ones on its two sides. A server may well send from another address than it names.
func near(a, b netip.Addr) bool {
	bits := 24
	if a.Is6() {
		bits = 64
	}
	network, err := a.WithZone("").Prefix(bits)
	return err == nil && network.Contains(b.WithZone(""))
}

// firstVia is the first Via field of a request; of anything else it is empty.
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

// leadsNowhere says whether a Contact is of no use from here, so that requests go back where the
// peer's came from: it means something only in a network, or on a machine, that is not ours, as a NAT
// was seen or the source is elsewhere. A Contact may name another host on purpose, such as a gateway
// beside the one that signals: that one is called.
func leadsNowhere(contact, from netip.Addr, nat bool) bool {
	return contact != from && (!addresses.Plausible(contact, from) || nat && addresses.Private(contact))
}
