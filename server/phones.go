package server

import (
	"context"
	"fmt"
	"net/netip"
	"path/filepath"
	"strings"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/callflow/registrar/history"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/server/demo"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// maxCustomerSIPUsers is the most that one query of the store can count.
const maxCustomerSIPUsers = 1000

// checkPhones validates the settings for customers' phones.
func (c Config) checkPhones() error {
	if c.Calls.CustomerSIPUsers < 0 || c.Calls.CustomerSIPUsers > maxCustomerSIPUsers {
		return fmt.Errorf("--customer-sip-users %d: write 0 to %d", c.Calls.CustomerSIPUsers, maxCustomerSIPUsers)
	}
	if strings.ContainsAny(c.Calls.PhoneServer, " /@;,") || strings.HasPrefix(c.Calls.PhoneServer, "sip:") {
		return fmt.Errorf("--phone-server %q: write HOST or HOST:PORT, such as sip.example.com", c.Calls.PhoneServer)
	}
	return nil
}

// phoneServer returns the address that users are told to configure their phones with.
func (n *Node) phoneServer() string {
	if n.config.Calls.PhoneServer != "" {
		return n.config.Calls.PhoneServer
	}
	own := n.sip.Addrs()[0].Addr
	for _, public := range n.audio.Ports.Public {
		if public.Is4() == own.Addr().Is4() {
			return netip.AddrPortFrom(public, own.Port()).String()
		}
	}
	return own.String()
}

// phoneServices returns what the API needs for phones.
func (n *Node) phoneServices() backend.PhoneServices {
	finder := &history.Finder{Log: n.calls.Registrar.History}
	if n.cluster != nil {
		finder.Others = n.cluster.Registrars().Histories
	}
	return backend.PhoneServices{Registrar: n.calls.Registrar, History: finder, DeviceOrigin: n.deviceOrigin(),
		CertifiedName: n.config.Web.Certificate.Domain,
		UsersByHost:   func() map[string][]string { return n.calls.Registrar.Bindings.UsersByHost(n.clock.Now()) },
		Push:          sqlstore.NewPushGateways(n.storage.Store, store.MaxPushGateways)}
}

// loadRegistrations brings back those of the node's last run. Without them it still starts, because phones register again.
func (n *Node) loadRegistrations() {
	n.bindings = &registrar.File{Path: filepath.Join(n.config.DataDir, "registrations.jsonl"), Table: &n.calls.Registrar.Bindings,
		Clock: n.clock, Logger: n.logger}
	if err := n.bindings.Load(); err != nil {
		n.logger.Warn("phones get no calls until they register again", "error", err)
	}
	if err := n.registrationHistory().Load(); err != nil {
		n.logger.Warn("loading the history of registrations failed", "error", err)
	}
}

func (n *Node) registrationHistory() history.File {
	return history.File{Path: filepath.Join(n.config.DataDir, "registration-history.jsonl"), Log: n.calls.Registrar.History, Logger: n.logger}
}

// openTestCallee starts the node's test callee, on a new port each time.
func (n *Node) openTestCallee(ctx context.Context, prompts *prompt.Library, legs leg.Config) (err error) {
	n.testCallee, err = signaling.Listen(signaling.Config{Listen: []signaling.ListenAddr{{Network: "udp", Addr: "127.0.0.1:0"}},
		Clock: n.clock, Logger: legs.Logger},
		&demo.TestCallee{Legs: legs, Prompts: prompts})
	if err != nil {
		return fmt.Errorf("open the test phone: %w", err)
	}
	if n.storage.Breaker.Open() {
		return nil
	}
	if err := demo.SeedTestCallee(ctx, n.storage.Store, n.testCallee.Addrs()[0].Addr.String()); err != nil {
		return fmt.Errorf("create the test phone's carrier: %w", err)
	}
	return nil
}
