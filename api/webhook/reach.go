package webhook

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"syscall"

	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

// Reach restricts the destinations of webhooks and of requests to customers' applications.
type Reach struct {
	// Private also allows private networks, this machine, and plain HTTP.
	Private bool
	// Own reports whether an address is this machine's. It may be nil.
	Own func(netip.Addr) bool
}

// CheckURL validates an address without a DNS lookup. Its errors are store.ErrInvalid.
func (r Reach) CheckURL(address string) error {
	u, err := url.Parse(address)
	if err != nil || r.Private || address == "" {
		return nil // the store reports this error
	}
	if u.Scheme == "http" || u.Scheme == "ws" {
		return refusal.Mark(
			fmt.Errorf("%w URL %q: it must begin with %ss://, because the data is confidential", store.ErrInvalid, address, u.Scheme),
			"", "url-scheme", "scheme", u.Scheme+"s://")
	}
	if a, err := netip.ParseAddr(u.Hostname()); err == nil {
		if err := r.check(a); err != nil {
			return refusal.Mark(fmt.Errorf("%w URL %q: %w", store.ErrInvalid, address, err), "", "url-private")
		}
	}
	return nil
}

// special lists the non-public networks: IANA's special-purpose registries (RFC 6890) and multicast. In IPv6 only 2000::/3 is public, so
// only ranges within it are listed; 2002::/16 embeds IPv4 addresses.
var special = prefixes("0.0.0.0/8", "10.0.0.0/8", "100.64.0.0/10", "127.0.0.0/8", "169.254.0.0/16", "172.16.0.0/12", "192.0.0.0/24",
	"192.0.2.0/24", "192.88.99.0/24", "192.168.0.0/16", "198.18.0.0/15", "198.51.100.0/24", "203.0.113.0/24", "224.0.0.0/3",
	"2001::/23", "2001:db8::/32", "2002::/16", "3fff::/20")

var internet6 = netip.MustParsePrefix("2000::/3")

func prefixes(texts ...string) (all []netip.Prefix) {
	for _, t := range texts {
		all = append(all, netip.MustParsePrefix(t))
	}
	return all
}

// check returns an error if webhooks may not connect to an address.
func (r Reach) check(a netip.Addr) error {
	a = a.Unmap().WithZone("")
	switch {
	case r.Private:
		return nil
	case a.Is6() && !internet6.Contains(a), slices.ContainsFunc(special, func(p netip.Prefix) bool { return p.Contains(a) }), r.Own != nil &&
		r.Own(a):
		return fmt.Errorf("the address %s is private or belongs to this node, which the operator does not allow (webhook-private)", a)
	}
	return nil
}

// Dial connects to an address, if it is allowed.
func (r Reach) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	dialer := net.Dialer{Timeout: requestTime, ControlContext: r.control}
	return dialer.DialContext(ctx, network, address)
}

// control checks the resolved address just before the dialer connects, which prevents DNS rebinding.
func (r Reach) control(_ context.Context, _, address string, _ syscall.RawConn) error {
	to, err := netip.ParseAddrPort(address)
	if err != nil {
		return fmt.Errorf("the address %s: %w", address, err)
	}
	return r.check(to.Addr())
}
