package discovery

import (
	"context"
	"net/netip"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

// Directory is the database's list of node addresses.
type Directory interface {
	PublishNodeAddress(ctx context.Context, cluster string, node store.Place, address string, now time.Time) error
	NodeAddresses(ctx context.Context, cluster string, since time.Time) ([]string, error)
}

const (
	// A running node renews its entry every republishInterval. Entries older than addressMaxAge are ignored.
	republishInterval, addressMaxAge = time.Hour, 3 * time.Hour
	directoryTimeout, directoryRetry = 5 * time.Second, 2 * time.Second
)

// Publisher publishes this node's address and reads those of the others.
type Publisher struct {
	Directory Directory
	Self      certs.Identity
	Address   netip.AddrPort
	// Found is called with the address of each other node.
	Found  func(netip.AddrPort)
	Clock  clockwork.Clock
	Logger hclog.Logger
}

// Run keeps this node's address in the directory until ctx is done, and reads the addresses of the others once.
// Once is enough: each node writes before it reads, so of any two nodes at least one sees the other.
func (p Publisher) Run(ctx context.Context) error {
	for listed := false; ; {
		err := p.publish(ctx)
		if err == nil && !listed {
			err = p.list(ctx)
			listed = err == nil
		}
		pause := republishInterval
		if err != nil {
			p.Logger.Debug("cannot exchange node addresses through the database", "error", err)
			pause = directoryRetry
		}
		if !pacing.Sleep(ctx, p.Clock, pause) {
			return nil
		}
	}
}

func (p Publisher) publish(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, directoryTimeout)
	defer cancel()
	self := store.Place{Site: p.Self.Site, Node: p.Self.Node}
	return p.Directory.PublishNodeAddress(ctx, p.Self.Cluster, self, p.Address.String(), p.Clock.Now())
}

func (p Publisher) list(ctx context.Context) error {
	addresses, err := List(ctx, p.Directory, p.Self.Cluster, p.Clock.Now())
	for _, a := range addresses {
		if a != p.Address {
			p.Found(a)
		}
	}
	return err
}

// List returns the addresses that the nodes of a cluster have published recently.
func List(ctx context.Context, d Directory, cluster string, now time.Time) (addresses []netip.AddrPort, err error) {
	ctx, cancel := context.WithTimeout(ctx, directoryTimeout)
	defer cancel()
	published, err := d.NodeAddresses(ctx, cluster, now.Add(-addressMaxAge))
	for _, text := range published {
		if a, err := netip.ParseAddrPort(text); err == nil {
			addresses = append(addresses, a)
		}
	}
	return addresses, err
}
