package standby

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"github.com/conclave-voice/conclave/callflow/notifier"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/pacing"
)

const (
	// handBackDelay lets a site that has returned learn of the calls elsewhere, so that it does not darken their lamps.
	handBackDelay = 5 * time.Second
	// handBackInterval is between two batches of subscriptions.
	handBackInterval = time.Second
)

// handBackSubscriptions returns this node's inherited subscriptions to their sites, until ctx is done. If they stayed, the next partition
// would hide the calls of a phone's own site from its lamps.
func (c *Config) handBackSubscriptions(ctx context.Context) {
	var aliveFor map[string]time.Duration
	var probes []func()
	for pacing.Sleep(ctx, pacing.Aligned(c.Clock), handBackInterval) {
		for _, probe := range probes {
			probe()
		}
		before := aliveFor
		aliveFor, probes = map[string]time.Duration{}, nil
		for _, site := range c.Notifier.Homes() {
			nodes := c.View.LiveAt(site)
			if len(nodes) == 0 || c.Liveness.StandIn(site) != "" {
				continue
			}
			if aliveFor[site] = before[site] + handBackInterval; aliveFor[site] <= handBackDelay {
				continue
			}
			if probe, err := c.handBackTo(ctx, c.View.Identity(site, nodes[rand.N(len(nodes))].Node)); err == nil {
				probes = append(probes, probe)
			} else {
				if errors.Is(err, rpc.ErrNoMethod) { // it has restarted with the previous release
					aliveFor[site] = -time.Minute
				}
				c.Logger.Debug("handing subscriptions back failed; retrying", "to", site, "error", err)
			}
		}
	}
}

func (c *Config) handBackTo(ctx context.Context, node certs.Identity) (probe func(), _ error) {
	ctx, cancel := context.WithTimeout(ctx, rpcTimeout)
	defer cancel()
	return c.Notifier.HandBack(node.Site, func(batch []notifier.Returned) error {
		return rpc.Send(ctx, c.Client, node, methodHandBack, batch)
	})
}

func (c *Config) serveHandBack(_ context.Context, peer certs.Identity, batch []notifier.Returned) error {
	err := c.Notifier.TakeBack(batch, c.FailoverTargets())
	if err == nil {
		c.Logger.Info("subscriptions taken back", "from", peer.Site, "count", len(batch))
	}
	return err
}
