package serviceaddress

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
)

// Address is a service address. Its JSON is the format between nodes.
type Address struct {
	Addr   netip.Addr `json:"Addr"`
	Public netip.Addr `json:"Public,omitzero"` // that a 1:1 NAT maps it to
}

// Parse reads a list such as "192.0.2.21,2001:db8::21" or "10.0.0.21=203.0.113.21". own are the node's own addresses.
func Parse(text string, own []netip.Addr) (list []Address, err error) {
	if strings.TrimSpace(text) == "" {
		return nil, nil
	}
	for item := range strings.SplitSeq(text, ",") {
		a, err := parseOne(strings.TrimSpace(item))
		sameFamily := func(b netip.Addr) bool { return a.Addr.Is4() == b.Is4() }
		switch {
		case err != nil:
			return nil, err
		case slices.Contains(own, a.Addr):
			return nil, fmt.Errorf("%s is the node's own address; choose a free address of the same network", a.Addr)
		case !slices.ContainsFunc(own, sameFamily):
			return nil, fmt.Errorf("--sip has no address of the family of %s; add one", a.Addr)
		case slices.ContainsFunc(list, func(b Address) bool { return sameFamily(b.Addr) }):
			return nil, fmt.Errorf("two addresses are of one family; name at most one IPv4 and one IPv6 address")
		}
		list = append(list, a)
	}
	return list, nil
}

func parseOne(text string) (a Address, err error) {
	private, public, mapped := strings.Cut(text, "=")
	if a.Addr, err = parseHost(private); err != nil || !mapped {
		return a, err
	}
	if a.Public, err = parseHost(public); err == nil && a.Public.Is4() != a.Addr.Is4() {
		err = fmt.Errorf("%s and %s are of different families; write ADDRESS=PUBLIC with two of one family", a.Addr, a.Public)
	}
	return a, err
}

func parseHost(text string) (netip.Addr, error) {
	a, err := netip.ParseAddr(strings.TrimSpace(text))
	if a = a.Unmap(); err != nil || !a.IsGlobalUnicast() || a.Zone() != "" {
		return a, fmt.Errorf("%q is not a unicast IP address that other machines reach; "+
			"write one without a port or a prefix length, such as 192.0.2.21", text)
	}
	return a, nil
}

func (a Address) isIn(list []Address) bool {
	return slices.ContainsFunc(list, func(b Address) bool { return a.Addr == b.Addr })
}

func overlap(a, b []Address) bool {
	return slices.ContainsFunc(a, func(x Address) bool { return x.isIn(b) })
}

// without returns a copy of list that lacks the others.
func without(list, others []Address) []Address {
	return slices.DeleteFunc(slices.Clone(list), func(a Address) bool { return a.isIn(others) })
}
