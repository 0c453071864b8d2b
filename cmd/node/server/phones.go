package server

import (
	"fmt"
	"net/netip"
	"strings"
)

// maxCustomerSIPUsers is the most that one query of the store can count.
const maxCustomerSIPUsers = 1000

// checkPhones validates the settings for customers' phones.
func (c Config) checkPhones() error {
	if c.CustomerSIPUsers < 0 || c.CustomerSIPUsers > maxCustomerSIPUsers {
		return fmt.Errorf("--customer-sip-users %d: write 0 to %d", c.CustomerSIPUsers, maxCustomerSIPUsers)
	}
	if strings.ContainsAny(c.PhoneServer, " /@;,") || strings.HasPrefix(c.PhoneServer, "sip:") {
		return fmt.Errorf("--phone-server %q: write HOST or HOST:PORT, such as sip.example.com", c.PhoneServer)
	}
	return nil
}

// phoneServer returns the address that users are told to configure their phones with.
func (n *Node) phoneServer() string {
	if n.config.PhoneServer != "" {
		return n.config.PhoneServer
	}
	own := n.sip.Addrs()[0].Addr
	for _, public := range n.ports.Public {
		if public.Is4() == own.Addr().Is4() {
			return netip.AddrPortFrom(public, own.Port()).String()
		}
	}
	return own.String()
}
