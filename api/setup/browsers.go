package setup

import (
	"context"
	"fmt"
	"net/netip"
	"net/url"
	"slices"

	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store"
)

// Web has the settings of a node that decide whether browsers can join.
type Web struct {
	PortalURL string
	HTTPS     bool // the node has a certificate
	Proxied   bool // it has trusted proxies, which may provide HTTPS
	Demo      bool // conclave dev, which is for browsers on its own machine
}

var (
	loopback = netip.AddrFrom4([4]byte{127, 0, 0, 1})
	// anywhere stands for a guest on the Internet. It is a reserved address, so only a rule for all addresses matches it.
	anywhere = netip.AddrFrom4([4]byte{240, 0, 0, 1})
)

func (w Web) requirements(rules []store.CallRule) []requirement {
	portal, err := url.Parse(w.PortalURL)
	if err != nil {
		portal = &url.URL{}
	}
	transport := "ws"
	if w.HTTPS || w.Proxied && portal.Scheme == "https" {
		transport = "wss"
	}
	guest := anywhere
	host, _ := netip.ParseAddr(portal.Hostname()) // a name is no loopback address
	local := host.IsLoopback() || portal.Hostname() == "localhost" || w.Demo && w.PortalURL == ""
	if local {
		guest = loopback
	}
	// The settings come first, because they decide which transport the rule needs.
	return []requirement{
		{local || w.PortalURL != "", "portal-url", "Invitations have no link for browsers.",
			"Set portal-url in each node's configuration to the public https address of the portal, and restart the nodes. " +
				"HTTPS needs tls-cert and tls-key, or a proxy in trusted-proxies. Or set only domain, which gets a certificate.", ""},
		{local || portal.Scheme == "https", "https", "Browsers allow the microphone only on HTTPS pages.",
			"Set tls-cert and tls-key in each node's configuration, or put a proxy in front and name it in trusted-proxies. " +
				"Change portal-url to https, and restart the nodes.", ""},
		{local || transport == "wss", "trusted-proxies", "Behind a proxy that is not trusted, all guests share one address and its lockout.",
			"Set trusted-proxies in each node's configuration to the proxy's address, or set tls-cert and tls-key. Restart the nodes.", ""},
		{admitsBrowsers(rules, transport, guest), "browser-rule", "Guests with a link are refused.",
			"Add a call rule that asks for a password on the transport " + transport + ". A link or an access code replaces the password.",
			"conclave rules add digest --position 110 --transport " + transport},
	}
}

// admitsBrowsers reports whether the rules admit a guest, or a network that the operator has named for browsers.
func admitsBrowsers(rules []store.CallRule, transport string, guest netip.Addr) bool {
	sources := []netip.Addr{guest}
	for _, r := range rules {
		if r.Transport == transport && r.Source.IsValid() {
			sources = append(sources, r.Source.Addr())
		}
	}
	return slices.ContainsFunc(sources, func(source netip.Addr) bool {
		action, _ := screening.Decide(rules, screening.Caller{Source: netip.AddrPortFrom(source, 0), Transport: transport})
		return action != store.RuleRefuse
	})
}

// AdmitBrowsers adds the call rule for browsers, unless a rule already decides about them. It does so once for a database, so an
// operator can remove the rule.
func AdmitBrowsers(ctx context.Context, s store.Store) error {
	_, err := s.Once(ctx, "browser rule", func(ctx context.Context, tx store.Store) error {
		rules, err := tx.ListCallRules(ctx)
		_, deciding := screening.Decide(rules, screening.Caller{Source: netip.AddrPortFrom(anywhere, 0), Transport: "wss"})
		if err != nil || deciding != nil || slices.ContainsFunc(rules, func(r store.CallRule) bool { return r.Transport == "wss" }) {
			return err
		}
		rule := store.CallRule{ID: store.NewRuleID(), Position: 110, Transport: "wss", Action: store.RuleDigest}
		if len(rules) > 0 {
			rule.Position = max(rule.Position, rules[len(rules)-1].Position+10)
		}
		return tx.CreateCallRule(ctx, rule)
	})
	if err != nil {
		return fmt.Errorf("add the call rule for browsers: %w", err)
	}
	return nil
}
