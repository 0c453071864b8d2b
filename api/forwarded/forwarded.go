package forwarded

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/internal/fault"
)

// proxyHeaders are those that proxies add besides X-Forwarded-*, in canonical form.
var proxyHeaders = []string{"Forwarded", "Forwarded-For", "Via", "X-Forwarded", "X-Real-Ip", "X-Client-Ip", "X-Cluster-Client-Ip",
	"X-Original-Forwarded-For", "X-Envoy-External-Address", "Client-Ip", "True-Client-Ip", "Cf-Connecting-Ip", "Fastly-Client-Ip", "Cdn-Loop"}

// Header returns the name of a header that shows that a request has passed a proxy, or "".
func Header(h http.Header) string {
	for name := range h {
		if strings.HasPrefix(name, "X-Forwarded-") || slices.Contains(proxyHeaders, name) {
			return name
		}
	}
	return ""
}

// Proxies are the networks whose forwarding headers are believed.
type Proxies []netip.Prefix

// ParseProxies reads addresses and networks, separated by commas.
func ParseProxies(list string) (proxies Proxies, err error) {
	for _, text := range items([]string{list}) {
		network, err := netip.ParsePrefix(text)
		if a, notAddress := netip.ParseAddr(text); notAddress == nil {
			network, err = a.Unmap().Prefix(a.Unmap().BitLen())
		}
		switch {
		case err != nil || network.Addr().Is4In6():
			return nil, fmt.Errorf("%q: write addresses or networks, such as 127.0.0.1,10.0.1.0/24", text)
		case network.Bits() == 0:
			return nil, fmt.Errorf("%q would let every client choose its address: name only your proxies", text)
		}
		proxies = append(proxies, network.Masked())
	}
	return proxies, nil
}

// Contains reports whether an address is that of a trusted proxy.
func (p Proxies) Contains(a netip.Addr) bool {
	a = a.Unmap().WithZone("")
	return slices.ContainsFunc(p, func(network netip.Prefix) bool { return network.Contains(a) })
}

// Resolve returns a request of a trusted proxy as its client has sent it, and any other request unchanged. The port in RemoteAddr
// stays that of the proxy's connection. It returns an error if the proxy's headers cannot be used: the proxy's own address must not
// stand in for a client's, because call rules may trust it.
func (p Proxies) Resolve(r *http.Request) (*http.Request, error) {
	peer, err := netip.ParseAddrPort(r.RemoteAddr)
	if err != nil || !p.Contains(peer.Addr()) {
		return r, nil
	}
	hops := items(r.Header.Values("X-Forwarded-For"))
	if len(hops) == 0 && r.Header.Get("Forwarded")+r.Header.Get("X-Real-Ip") != "" {
		return nil, errors.New("the proxy must set X-Forwarded-For; Forwarded and X-Real-IP are not read")
	}
	client, err := p.client(peer.Addr(), hops)
	if err != nil {
		return nil, err
	}
	resolved := *r
	resolved.RemoteAddr = netip.AddrPortFrom(client, peer.Port()).String()
	if schemes := items(r.Header.Values("X-Forwarded-Proto")); len(schemes) > 0 {
		switch scheme := strings.ToLower(schemes[len(schemes)-1]); scheme { // the others may be the client's
		case "https", "wss":
			resolved.TLS = &tls.ConnectionState{HandshakeComplete: true}
		case "http", "ws":
			resolved.TLS = nil
		default:
			return nil, fmt.Errorf("the proxy must set X-Forwarded-Proto to http or https, not to %.40q", scheme)
		}
	}
	return &resolved, nil
}

// client returns the rightmost hop that is no trusted proxy, or else the leftmost. Each proxy appends the address of its peer, so the
// hops further left are the client's own claims.
func (p Proxies) client(peer netip.Addr, hops []string) (netip.Addr, error) {
	for _, hop := range slices.Backward(hops) {
		var err error
		if withPort, noPort := netip.ParseAddrPort(hop); noPort == nil {
			peer = withPort.Addr()
		} else if peer, err = netip.ParseAddr(strings.Trim(hop, "[]")); err != nil {
			return peer, fmt.Errorf("the proxy must put an IP address into X-Forwarded-For, not %.60q", hop)
		}
		if !p.Contains(peer) && !fault.Planted(fault.HopSpoofed) {
			break
		}
	}
	return peer.Unmap().WithZone(""), nil
}

// items returns the elements of comma-separated lists.
func items(lists []string) (all []string) {
	for item := range strings.SplitSeq(strings.Join(lists, ","), ",") {
		if item = strings.TrimSpace(item); item != "" {
			all = append(all, item)
		}
	}
	return all
}
