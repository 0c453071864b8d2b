package quota

import "net/netip"

// Network returns the owner that an anonymous client counts as: its IPv4 address, or its IPv6 /64, because one machine has all of that.
func Network(client netip.Addr) netip.Prefix {
	client = client.Unmap()
	network, _ := client.Prefix(min(client.BitLen(), 64)) // the length fits the family
	return network
}
