package serviceaddress

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// Interface is a network interface that takes service addresses.
type Interface struct{ link netlink.Link }

// OpenInterface finds an interface by its name or, if that is empty, by an address that it has. It checks that this process may change it.
func OpenInterface(name string, own netip.Addr) (*Interface, error) {
	if name == "" {
		if name = interfaceOf(own); name == "" {
			return nil, fmt.Errorf("no network interface has the address %s; name one with --service-interface", own)
		}
	}
	link, err := netlink.LinkByName(name)
	if err != nil {
		return nil, fmt.Errorf("find the network interface %q: %w; ip link lists them", name, err)
	}
	return &Interface{link}, checkPrivileges()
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

func checkPrivileges() error {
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
func (i *Interface) Name() string { return i.link.Attrs().Name }

// Add adds a host address, so that no route changes. It is deprecated from the start, or else the kernel would choose an IPv6 one as the
// source of the node's own connections.
func (i *Interface) Add(a netip.Addr, lifetime time.Duration) error {
	address := &netlink.Addr{IPNet: hostOf(a), ValidLft: int(lifetime.Seconds()), Flags: unix.IFA_F_NOPREFIXROUTE}
	if a.Is6() {
		address.Flags |= unix.IFA_F_NODAD // the lease has made sure, and detection would take a second
	}
	if err := netlink.AddrReplace(i.link, address); err != nil {
		return fmt.Errorf("add %s to %s: %w", a, i.Name(), err)
	}
	return nil
}

// Remove removes an address, unless it has expired.
func (i *Interface) Remove(a netip.Addr) error {
	if err := netlink.AddrDel(i.link, &netlink.Addr{IPNet: hostOf(a)}); err != nil && !errors.Is(err, unix.EADDRNOTAVAIL) {
		return fmt.Errorf("remove %s from %s: %w", a, i.Name(), err)
	}
	return nil
}

func hostOf(a netip.Addr) *net.IPNet {
	return &net.IPNet{IP: a.AsSlice(), Mask: net.CIDRMask(a.BitLen(), a.BitLen())}
}
