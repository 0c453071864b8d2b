package server

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/media/addresses"
	"github.com/conclave-voice/conclave/server/flagvalue"
)

// loopbackSIP is where conclave dev listens: on this machine only, and by IPv6 too if there is one.
func loopbackSIP() string {
	sip := "127.0.0.1:5060"
	list, _ := net.InterfaceAddrs()
	if slices.ContainsFunc(list, func(a net.Addr) bool { return a.String() == "::1/128" }) {
		sip += ",[::1]:5060"
	}
	return sip
}

// listens reads the addresses for SIP.
func (c Config) listens() (list []netip.AddrPort, err error) {
	if c.SIP == "" {
		return nil, errors.New("--sip is missing: name the address at which callers reach this machine, such as 192.0.2.10:5060")
	}
	for text := range strings.SplitSeq(c.SIP, ",") {
		a, err := flagvalue.HostPort("--sip", strings.TrimSpace(text))
		if err != nil {
			return nil, err
		}
		if a.Addr().IsUnspecified() {
			return nil, fmt.Errorf("--sip %q: name the address at which callers reach this machine, such as 192.0.2.10:5060; "+
				"it is written into SIP and SDP", c.SIP)
		}
		if slices.ContainsFunc(list, func(b netip.AddrPort) bool { return a.Addr().Is4() == b.Addr().Is4() }) {
			return nil, fmt.Errorf("--sip %q: two addresses of one family; name at most one IPv4 and one IPv6 address, "+
				"such as 192.0.2.10:5060,[2001:db8::10]:5060", c.SIP)
		}
		list = append(list, a)
	}
	return list, nil
}

// public parses the NAT's public addresses for those of sip.
func (c Config) public(sip []netip.AddrPort) (list addresses.Public, err error) {
	if c.Public == "" {
		return nil, nil
	}
	fix := func(why string) error {
		return fmt.Errorf("--public %q: %s; write the address at which outside callers reach this machine, such as 203.0.113.10, "+
			"at most one per address family", c.Public, why)
	}
	for text := range strings.SplitSeq(c.Public, ",") {
		a, err := netip.ParseAddr(strings.TrimSpace(text))
		same := func(b netip.Addr) bool { return a.Is4() == b.Is4() }
		switch {
		case err != nil:
			return nil, fix(fmt.Sprintf("%q is not an IP address", text))
		case addresses.Private(a):
			return nil, fix(a.String() + " is in a private network")
		case slices.ContainsFunc(list, same):
			return nil, fix("two addresses are of one family")
		case !slices.ContainsFunc(sip, func(b netip.AddrPort) bool { return same(b.Addr()) }):
			return nil, fix("--sip has no address of the family of " + a.String())
		}
		list = append(list, a)
	}
	return list, nil
}
