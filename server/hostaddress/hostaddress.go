package hostaddress

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/media/addresses"
	"github.com/conclave-voice/conclave/store/durable"
)

const lookupTimeout = 10 * time.Second

// Machine is the network as a machine sees it.
type Machine struct {
	Lookup func(name string) ([]netip.Addr, error)
	Source func(peer netip.Addr) netip.Addr // see addresses.Source
}

// This returns the machine that the program runs on.
func This(ctx context.Context) Machine {
	return Machine{Source: addresses.Source, Lookup: func(name string) ([]netip.Addr, error) {
		ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
		defer cancel()
		return net.DefaultResolver.LookupNetIP(ctx, "ip", name)
	}}
}

// Remembering keeps the last answer in a directory, so that a node restarts while DNS is down.
func (m Machine) Remembering(dir string) Machine {
	file := filepath.Join(dir, "domain-addresses.json")
	return Machine{Source: m.Source, Lookup: func(name string) ([]netip.Addr, error) {
		found, err := m.Lookup(name)
		if err == nil {
			// The node reports a directory that it cannot write.
			_ = os.MkdirAll(dir, 0o700)
			_ = durable.WriteJSON(file, map[string][]netip.Addr{name: found})
		} else if last, _ := durable.ReadJSON[map[string][]netip.Addr](file); last[name] != nil {
			return last[name], nil
		}
		return found, err
	}}
}

// Resolve returns a name's addresses, IPv4 first. It omits loopback, which /etc/hosts often has for the machine's own name.
func (m Machine) Resolve(name string) (named []netip.Addr, err error) {
	found, err := m.Lookup(name)
	for _, a := range found {
		if a.IsGlobalUnicast() {
			named = append(named, a.Unmap())
		}
	}
	slices.SortFunc(named, netip.Addr.Compare)
	return slices.Compact(named), err
}

// elsewhere is a documentation address (RFC 5737), so only the default route leads there.
var elsewhere = netip.MustParseAddr("203.0.113.255")

// Own returns at most one of the machine's addresses of each family: a named one, or else for IPv4 that of the default route.
func (m Machine) Own(named []netip.Addr) (own []netip.Addr) {
	for _, a := range named {
		if m.Source(a) == a {
			own = append(own, a)
		}
	}
	if a := m.Source(elsewhere); a.IsValid() && !slices.ContainsFunc(own, netip.Addr.Is4) {
		own = slices.Insert(own, 0, a)
	}
	return slices.CompactFunc(own, func(a, b netip.Addr) bool { return a.Is4() == b.Is4() })
}

// MayHaveNAT reports whether an address of the machine can have another, public one.
func MayHaveNAT(own netip.Addr) bool { return own.Is4() && addresses.Private(own) && !own.IsLoopback() }

// NAT returns the public IPv4 address among a name's. It is zero if there is none, as in a company's own network.
func NAT(named []netip.Addr) (netip.Addr, error) {
	public := slices.DeleteFunc(slices.Clone(named), func(a netip.Addr) bool { return !a.Is4() || addresses.Private(a) })
	switch {
	case len(named) == 0:
		return netip.Addr{}, errors.New("on this machine it resolves only to loopback")
	case len(public) > 1:
		return netip.Addr{}, fmt.Errorf("it has several public addresses, %v", public)
	case len(public) == 1:
		return public[0], nil
	}
	return netip.Addr{}, nil
}
