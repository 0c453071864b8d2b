package trust

import (
	"context"
	"errors"
	"net/netip"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/internal/tcp"
)

const (
	catchUpInterval = 3 * time.Second
	catchUpTimeout  = 2 * time.Second
)

// catchUp fetches the keys and revocation lists that this node missed while it was down or partitioned.
type catchUp struct {
	bundle      *certs.Bundle
	keyring     *keyring
	revocations *revocations
	missing     func(context.Context) []netip.AddrPort
	dialer      tcp.Dialer
	clock       clockwork.Clock
	logger      hclog.Logger
}

func (c *catchUp) run(ctx context.Context) error {
	for range pacing.Every(ctx, pacing.Aligned(c.clock), catchUpInterval) {
		c.revocations.sync(ctx)
		c.pollMissing(ctx)
	}
	return nil
}

func (c *catchUp) pollMissing(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	fanout.Each(c.missing(ctx), func(address netip.AddrPort) {
		if err := c.poll(ctx, address.String()); err != nil && ctx.Err() == nil {
			c.logger.Debug("cannot fetch keys", "address", address.String(), "error", err)
		}
	})
}

// poll fetches the keys of whichever node is at an address. Revocation lists come first, so that this node never
// passes the new keys on to a revoked one.
func (c *catchUp) poll(ctx context.Context, address string) error {
	greeting, err := rpc.Greet(ctx, c.bundle, address, c.dialer)
	if err != nil && !errors.Is(err, rpc.ErrRefused) { // after a refusal, the exchange delivers the list that revokes this node
		return err
	}
	client := rpc.NewClient(c.bundle, func(certs.Identity) (string, bool) { return address, true }, nil, c.dialer)
	defer client.Close()
	if err := c.revocations.exchange(ctx, client, greeting.Node); errors.Is(err, rpc.ErrUnreachable) {
		return err
	}
	theirs, err := rpc.Call[struct{}, certs.Secrets](ctx, client, greeting.Node, methodSecrets, struct{}{})
	if err != nil {
		return err
	}
	return c.keyring.adoptIfNewer(greeting.Node, theirs)
}
