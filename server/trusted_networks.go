package server

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

// Which networks may send SIP without a rate limit: other nodes, and the carriers that the call
// rules trust. Both lists change while the node runs.

const (
	// trustEvery is the interval of polling the other nodes. Every rulesEvery polls, the call rules are read too.
	trustEvery = time.Second
	rulesEvery = 10
)

// ownAddresses are those of this machine's interfaces.
type ownAddresses struct {
	known atomic.Pointer[map[netip.Addr]bool]
}

// poll reads the addresses from the system.
func (o *ownAddresses) poll() error {
	list, err := net.InterfaceAddrs()
	if err != nil {
		return fmt.Errorf("list this machine's addresses: %w", err)
	}
	now := map[netip.Addr]bool{}
	for _, a := range list {
		if p, err := netip.ParsePrefix(a.String()); err == nil {
			now[p.Addr().Unmap()] = true
		}
	}
	o.known.Store(&now)
	return nil
}

func (o *ownAddresses) has(a netip.Addr) bool { return (*o.known.Load())[a.Unmap().WithZone("")] }

// followTrust keeps the exemptions from SIP rate limits up to date until ctx is done: the cluster's nodes, the networks that call rules
// trust by address, and the outbound carriers.
func (n *Node) followTrust(ctx context.Context) error {
	var last []netip.Prefix
	carriers := n.carriers
	for look := 1; pacing.Sleep(ctx, pacing.Aligned(n.clock), trustEvery); look++ {
		if look%rulesEvery == 0 {
			if err := n.own.poll(); err != nil {
				n.logger.Debug("cannot refresh this machine's addresses", "error", err)
			}
			if now, err := n.trustedNetworks(ctx); err == nil {
				carriers = now
			} else {
				n.logger.Debug("cannot refresh the trusted networks", "error", err)
			}
		}
		now := slices.Concat(carriers, n.carrierTracker.Hosts(), n.peers())
		slices.SortFunc(now, netip.Prefix.Compare)
		if !slices.Equal(now, last) {
			n.sip.Trust(now)
			last = now
		}
	}
	return nil
}

// peers are the addresses that other nodes forward calls from.
func (n *Node) peers() []netip.Prefix {
	if n.cluster == nil {
		return nil
	}
	var list []netip.Prefix
	for _, a := range n.cluster.SIPAddresses() {
		list = append(list, netip.PrefixFrom(a, a.BitLen()))
	}
	return list
}

// trustedNetworks are those of carriers' gateways, by the call-handling rules.
func (n *Node) trustedNetworks(ctx context.Context) ([]netip.Prefix, error) {
	rules, err := n.storage.Reader.ListCallRules(ctx)
	if err != nil {
		return nil, err
	}
	var list []netip.Prefix
	for _, r := range rules {
		if r.Action == store.RuleTrust && r.Source.IsValid() {
			list = append(list, r.Source)
		}
	}
	return list, nil
}
