package serviceaddress

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"slices"

	"golang.org/x/sys/unix"
)

// Announce makes the neighbours send an address's packets here. An interface without Ethernet neighbours needs nothing.
func (i *Interface) Announce(a netip.Addr) error {
	link, err := i.link()
	if err != nil {
		return err
	}
	attrs := link.Attrs()
	if len(attrs.HardwareAddr) != 6 || attrs.RawFlags&(unix.IFF_NOARP|unix.IFF_LOOPBACK) != 0 {
		return nil
	}
	send := advertise
	if a.Is4() {
		send = gratuitousARP
	}
	if err := send(attrs.Index, attrs.HardwareAddr, a); err != nil {
		return fmt.Errorf("announce %s on %s: %w", a, attrs.Name, err)
	}
	return nil
}

// gratuitousARP broadcasts an ARP announcement (RFC 5227 section 2.3).
func gratuitousARP(index int, mac []byte, a netip.Addr) error {
	fd, err := unix.Socket(unix.AF_PACKET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer unix.Close(fd)
	header := []byte{0, 1, 8, 0, 6, 4, 0, 1} // Ethernet, IPv4, their address lengths, request
	protocol := binary.NativeEndian.Uint16(binary.BigEndian.AppendUint16(nil, unix.ETH_P_ARP))
	to := &unix.SockaddrLinklayer{Protocol: protocol, Ifindex: index, Halen: 6, Addr: [8]byte{255, 255, 255, 255, 255, 255}}
	return unix.Sendto(fd, slices.Concat(header, mac, a.AsSlice(), make([]byte, 6), a.AsSlice()), unix.MSG_DONTWAIT, to)
}

// advertise sends an unsolicited neighbour advertisement to all nodes of the link (RFC 4861 section 7.2.6). The kernel adds the checksum.
func advertise(index int, mac []byte, a netip.Addr) error {
	fd, err := unix.Socket(unix.AF_INET6, unix.SOCK_RAW|unix.SOCK_CLOEXEC, unix.IPPROTO_ICMPV6)
	if err != nil {
		return err
	}
	defer unix.Close(fd)
	if err := unix.SetsockoptInt(fd, unix.IPPROTO_IPV6, unix.IPV6_MULTICAST_HOPS, 255); err != nil {
		return err
	}
	if err := unix.Bind(fd, &unix.SockaddrInet6{Addr: a.As16()}); err != nil {
		return err
	}
	header := []byte{136, 0, 0, 0, 0x20, 0, 0, 0} // the type, and the flag Override
	option := []byte{2, 1}                        // the target's link-layer address, in 8 bytes
	to := &unix.SockaddrInet6{Addr: netip.IPv6LinkLocalAllNodes().As16(), ZoneId: uint32(index)}
	return unix.Sendto(fd, slices.Concat(header, a.AsSlice(), option, mac), unix.MSG_DONTWAIT, to)
}
