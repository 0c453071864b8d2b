package serviceaddress

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// Interface is a network interface that takes service addresses. It is looked up for each use, because a bond or a bridge may change
// its MAC address, and a restart of the network may create it anew.
type Interface struct{ name string }

// OpenInterface is FindInterface, and checks that this process may change the interface.
func OpenInterface(name string, own netip.Addr) (*Interface, error) {
	i, err := FindInterface(name, own)
	if err != nil {
		return nil, err
	}
	return i, CheckPrivileges()
}

// FindInterface finds an interface by its name or, if that is empty, by an address that it has.
func FindInterface(name string, own netip.Addr) (*Interface, error) {
	if name == "" {
		if name = interfaceOf(own); name == "" {
			return nil, fmt.Errorf("no network interface has the address %s; name one with --service-interface", own)
		}
	}
	i := &Interface{name}
	if _, err := i.link(); err != nil {
		return nil, fmt.Errorf("%w; ip link lists them", err)
	}
	return i, nil
}

func (i *Interface) link() (netlink.Link, error) {
	link, err := netlink.LinkByName(i.name)
	if err != nil {
		return nil, fmt.Errorf("find the network interface %q: %w", i.name, err)
	}
	return link, nil
}

func interfaceOf(own netip.Addr) string {
	all, _ := net.Interfaces() // an error leaves it unknown
	for _, i := range all {
		addrs, _ := i.Addrs()
		for _, a := range addrs {
			if prefix, err := netip.ParsePrefix(a.String()); err == nil && prefix.Addr() == own.WithZone("") {
				return i.Name
			}
		}
	}
	return ""
}

// ErrPrivileges means that the process lacks the capabilities for service addresses.
var ErrPrivileges = errors.New("the node needs the capabilities CAP_NET_ADMIN and CAP_NET_RAW; " +
	"docs/operator/service-addresses.md says how to grant them")

// CheckPrivileges returns ErrPrivileges unless this process has the capabilities.
func CheckPrivileges() error {
	const needed = 1<<unix.CAP_NET_ADMIN | 1<<unix.CAP_NET_RAW
	var sets [2]unix.CapUserData
	if err := unix.Capget(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &sets[0]); err != nil {
		return fmt.Errorf("read the capabilities of the process: %w", err)
	}
	if sets[0].Effective&needed != needed {
		return ErrPrivileges
	}
	return nil
}

// Name returns the interface's name.
func (i *Interface) Name() string { return i.name }

// OnLink reports whether an address is in a subnet of the interface, whose hosts hear an announcement of it.
func (i *Interface) OnLink(a netip.Addr) bool {
	link, err := net.InterfaceByName(i.name)
	if err != nil {
		return false
	}
	addrs, _ := link.Addrs() // an error leaves it unknown
	return slices.ContainsFunc(addrs, func(own net.Addr) bool {
		prefix, err := netip.ParsePrefix(own.String())
		return err == nil && !prefix.IsSingleIP() && prefix.Contains(a)
	})
}

// Add adds a host address, so that no route changes. It is deprecated from the start, or else the kernel would choose an IPv6 one as the
// source of the node's own connections.
func (i *Interface) Add(a netip.Addr, lifetime time.Duration) error {
	if lifetime < time.Second { // netlink would take it as forever
		return fmt.Errorf("add %s to %s: the lifetime %v is less than a second", a, i.name, lifetime)
	}
	link, err := i.link()
	if err != nil {
		return err
	}
	address := &netlink.Addr{IPNet: hostOf(a), ValidLft: int(lifetime.Seconds()), Flags: unix.IFA_F_NOPREFIXROUTE}
	if a.Is6() {
		address.Flags |= unix.IFA_F_NODAD // the lease has made sure, and detection would take a second
	}
	if err := netlink.AddrReplace(link, address); err != nil {
		return fmt.Errorf("add %s to %s: %w", a, i.Name(), err)
	}
	return nil
}

// Remove removes an address, unless it has expired.
func (i *Interface) Remove(a netip.Addr) error {
	link, err := i.link()
	if err != nil {
		return err
	}
	if err := netlink.AddrDel(link, &netlink.Addr{IPNet: hostOf(a)}); err != nil && !errors.Is(err, unix.EADDRNOTAVAIL) {
		return fmt.Errorf("remove %s from %s: %w", a, i.Name(), err)
	}
	return nil
}

// ConfiguredOn returns the interface that has an address from the machine's own configuration, or "". Such an address stays when its lease
// ends. An address that a node has added is recognized by its short lifetime.
func ConfiguredOn(a netip.Addr) (string, error) {
	all, err := netlink.AddrList(nil, netlink.FAMILY_ALL)
	if err != nil && !errors.Is(err, netlink.ErrDumpInterrupted) { // by a renewal; the list may then lack an address
		return "", fmt.Errorf("list the machine's addresses: %w", err)
	}
	for _, have := range all {
		if have.IP.Equal(a.AsSlice()) && (have.Flags&unix.IFA_F_PERMANENT != 0 || have.ValidLft > int(lifetime.Seconds())) {
			link, err := netlink.LinkByIndex(have.LinkIndex)
			if err != nil {
				return "", fmt.Errorf("find the network interface of %s: %w", a, err)
			}
			return link.Attrs().Name, nil
		}
	}
	return "", nil
}

func hostOf(a netip.Addr) *net.IPNet {
	return &net.IPNet{IP: a.AsSlice(), Mask: net.CIDRMask(a.BitLen(), a.BitLen())}
}
