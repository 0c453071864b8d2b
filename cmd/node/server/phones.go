package server

import (
	"fmt"
	"net/netip"
	"path/filepath"
	"strings"

	"github.com/conclave-voice/conclave/callflow/registrar"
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

// loadRegistrations brings back those of the node's last run. Without them it still starts, because phones register again.
func (n *Node) loadRegistrations() {
	n.bindings = &registrar.File{Path: filepath.Join(n.config.DataDir, "registrations.jsonl"), Table: &n.calls.Registrar.Bindings,
		Clock: n.clock, Logger: n.logger}
	if err := n.bindings.Load(); err != nil {
		n.logger.Warn("phones get no calls until they register again", "error", err)
	}
}
