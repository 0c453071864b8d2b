package trunk

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/callflow/signaling"
)

// lookupTime bounds the DNS queries of IsCarrier.
const lookupTime = 2 * time.Second

// IsCarrier reports whether a SIP URI leads to the host of a carrier, by its name or by an address that both resolve to.
func (b *Book) IsCarrier(ctx context.Context, to signaling.Contact) (bool, error) {
	k, err := b.read(ctx)
	if err != nil {
		return false, fmt.Errorf("read carriers: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, lookupTime)
	defer cancel()
	// A name that does not resolve has no addresses, and is compared as a name only.
	targets, _ := signaling.DialRequest{Target: to.URI}.Lookup(ctx)
	for _, c := range k.carriers {
		carrier, err := signaling.ReadContact(uri("", c))
		if err != nil {
			continue // it cannot be called either
		}
		if sameName(carrier.Host, to.Host) {
			return true, nil
		}
		addresses, _ := signaling.DialRequest{Target: carrier.URI}.Lookup(ctx)
		for _, a := range addresses {
			if slices.ContainsFunc(targets, func(t netip.AddrPort) bool { return samePeer(a, t) }) {
				return true, nil
			}
		}
	}
	return false, nil
}

// sameName compares host names. IP addresses are left to samePeer.
func sameName(a, b string) bool {
	_, notIP := netip.ParseAddr(strings.Trim(a, "[]"))
	return notIP != nil && strings.EqualFold(strings.TrimSuffix(a, "."), strings.TrimSuffix(b, "."))
}

// samePeer ignores the port, because carriers listen on several. On loopback the port is all that tells programs apart.
func samePeer(a, b netip.AddrPort) bool {
	host := a.Addr().Unmap()
	return host == b.Addr().Unmap() && (!host.IsLoopback() || a.Port() == b.Port())
}
