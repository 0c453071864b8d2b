package store

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/internal/refusal"
)

// MaxChannels is the limit of PBX.Channels.
const MaxChannels = 1000

// PBX has the settings of a SIP user that is the trunk of a customer's PBX. It is the zero value for any other user.
type PBX struct {
	Enabled bool `json:",omitzero"`
	// Address and Second are where the PBX is without a registration. No other user has their hosts.
	Address, Second PBXAddress `json:",omitzero"`
	// TrustUDP admits datagrams from these addresses without a password, although their source can be forged.
	TrustUDP bool `json:",omitzero"`
	// Channels limits the concurrent calls from and to the PBX together. 0 is no limit.
	Channels int `json:",omitzero"`
	// Fallback has the digits of the number that is called while the PBX is unreachable, or is empty.
	Fallback string `json:",omitzero"`
}

// Addresses returns those that are set, in the order in which they are tried.
func (p PBX) Addresses() (all []PBXAddress) {
	for _, a := range [...]PBXAddress{p.Address, p.Second} {
		if a != (PBXAddress{}) {
			all = append(all, a)
		}
	}
	return all
}

func (p PBX) validate(username string) error {
	switch {
	case !p.Enabled && p != PBX{}:
		return refusal.Mark(invalid("SIP user", username,
			"only a PBX has addresses, channels and a fallback number; turn its setting pbx on (--pbx)"), "pbx", "pbx-only")
	case p.Channels < 0 || p.Channels > MaxChannels:
		return invalid("channels", p.Channels, fmt.Sprintf("write up to %d, or 0 for no limit", MaxChannels))
	case p.Second.Host != "" && p.Second == p.Address:
		return invalid("second address", p.Second.String(), "it is the first one; write another, or none")
	}
	for _, a := range p.Addresses() {
		if read, err := ParsePBXAddress(a.String()); read != a {
			return cmp.Or(err, invalid("PBX address", a.Host, "it is not in its canonical form"))
		}
	}
	return digits("fallback number", p.Fallback)
}

// PBXAddress is where a PBX listens. The zero value is no address.
type PBXAddress struct {
	Host      string // an IP address
	Port      int
	Transport string // "udp", "tcp" or "tls"
}

const transportParameter = ";transport="

// ParsePBXAddress reads IP[:PORT][;transport=NAME], or the empty text. A host name is refused, because its owner could point it at
// another customer or at a carrier.
func ParsePBXAddress(text string) (PBXAddress, error) {
	folded := strings.ToLower(strings.TrimSpace(text))
	if folded == "" {
		return PBXAddress{}, nil
	}
	hostPort, transport, _ := strings.Cut(strings.TrimPrefix(folded, "sip:"), transportParameter)
	port := uint16(5060)
	if transport == "tls" {
		port = 5061
	}
	at, err := netip.ParseAddrPort(hostPort)
	if err != nil {
		host, _ := netip.ParseAddr(strings.Trim(hostPort, "[]")) // the zero value is refused below
		at = netip.AddrPortFrom(host, port)
	}
	host := at.Addr().Unmap()
	unicast := (host.IsGlobalUnicast() || host.IsLoopback()) && host.Zone() == ""
	if !unicast || at.Port() == 0 || !slices.Contains([]string{"", "udp", "tcp", "tls"}, transport) {
		return PBXAddress{}, invalid("PBX address", text,
			"write one IP address, such as 192.0.2.7, 192.0.2.7:5080 or 192.0.2.7;transport=tcp; a PBX without a fixed one must register")
	}
	return PBXAddress{Host: host.String(), Port: int(at.Port()), Transport: cmp.Or(transport, "udp")}, nil
}

// AddrPort returns the host and the port.
func (a PBXAddress) AddrPort() netip.AddrPort {
	host, _ := netip.ParseAddr(a.Host) // only the zero value has none
	return netip.AddrPortFrom(host, uint16(a.Port))
}

// String returns the part of a SIP URI after the @, or "" for no address.
func (a PBXAddress) String() string {
	if a.Host == "" {
		return ""
	}
	text := net.JoinHostPort(a.Host, strconv.Itoa(a.Port))
	if a.Transport != "udp" {
		text += transportParameter + a.Transport
	}
	return text
}

// UsesMailbox reports whether the user's unanswered calls go to its mailbox. A PBX has mailboxes of its own, so it does not follow the
// office's setting.
func (u SIPUser) UsesMailbox(o Office) bool { return u.VoiceMail.Or(o.VoiceMail && !u.PBX.Enabled) }
