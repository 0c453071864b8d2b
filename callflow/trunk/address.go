package trunk

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// lookupTime bounds the DNS queries of IsCarrier.
const lookupTime = 2 * time.Second

// IsCarrier reports whether a SIP URI leads to a carrier, its proxy or one of its redirect hosts, by name or by address.
func (b *RouteTable) IsCarrier(ctx context.Context, to signaling.Contact) (bool, error) {
	k, err := b.read(ctx)
	if err != nil {
		return false, fmt.Errorf("read carriers: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, lookupTime)
	defer cancel()
	// A name that does not resolve has no addresses, and is compared as a name only.
	targets, _ := signaling.DialRequest{Target: to.URI}.Lookup(ctx)
	for _, c := range k.carriers {
		if sameName(hostOf(c.Address), to.Host) || sameName(hostOf(c.SIP.Proxy), to.Host) || routing.Trusts(c.SIP.RedirectHosts, to.Host) {
			return true, nil
		}
		addresses := addressesOf(ctx, c)
		if slices.ContainsFunc(targets, func(t netip.AddrPort) bool {
			return routing.Trusts(c.SIP.RedirectHosts, t.Addr().String()) ||
				slices.ContainsFunc(addresses, func(a netip.AddrPort) bool { return samePeer(a, t) })
		}) {
			return true, nil
		}
	}
	return false, nil
}

// addressesOf returns the addresses of a carrier and of its proxy. A name that does not resolve has none.
func addressesOf(ctx context.Context, c store.Carrier) []netip.AddrPort {
	addresses, _ := reach(c).Lookup(ctx)
	if c.SIP.Proxy != "" {
		direct, _ := signaling.DialRequest{Target: uri("", c)}.Lookup(ctx)
		addresses = append(addresses, direct...)
	}
	return addresses
}

// Trust returns the certificates that are accepted from the TLS server with a name. Carriers that share a name share their settings.
func (b *RouteTable) Trust(ctx context.Context, name string) (trust signaling.ServerTrust, err error) {
	k, err := b.read(ctx)
	if err != nil {
		return trust, fmt.Errorf("read the CAs of carriers: %w", err)
	}
	for _, c := range k.carriers {
		if !strings.EqualFold(strings.TrimSuffix(tlsName(c), "."), name) {
			continue
		}
		authorities, err := c.SIP.Authorities()
		if err != nil {
			return trust, fmt.Errorf("carrier %s: %w", c.Name, err)
		}
		trust.Authorities, trust.Wildcards = append(trust.Authorities, authorities...), trust.Wildcards || c.SIP.TLSWildcard
	}
	return trust, nil
}

// sameName compares host names. IP addresses are left to samePeer.
func sameName(a, b string) bool {
	_, notIP := netip.ParseAddr(strings.Trim(a, "[]"))
	return a != "" && notIP != nil && strings.EqualFold(strings.TrimSuffix(a, "."), strings.TrimSuffix(b, "."))
}

// samePeer ignores the port, because carriers listen on several. On loopback the port is all that tells programs apart.
func samePeer(a, b netip.AddrPort) bool {
	host := a.Addr().Unmap()
	return host == b.Addr().Unmap() && (!host.IsLoopback() || a.Port() == b.Port())
}

// HasAddress reports whether a carrier or its proxy is configured with a peer's IP address.
func HasAddress(c store.Carrier, peer netip.AddrPort) bool {
	return slices.ContainsFunc([]string{c.Address, c.SIP.Proxy}, func(address string) bool {
		at, err := netip.ParseAddrPort(address)
		if err != nil {
			host, _ := netip.ParseAddr(strings.Trim(hostOf(address), "[]")) // a name matches no peer
			at = netip.AddrPortFrom(host, peer.Port())
		}
		return samePeer(at, peer)
	})
}

// IsAt reports from memory whether the name or the address of some carrier leads to a peer. d may be nil.
func (d *CarrierHealth) IsAt(peer netip.AddrPort) bool {
	if d == nil {
		return false
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, h := range d.hosts {
		if slices.ContainsFunc(h.found, func(a netip.AddrPort) bool { return samePeer(a, peer) }) {
			return true
		}
	}
	return false
}
