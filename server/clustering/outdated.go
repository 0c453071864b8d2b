package clustering

import (
	"context"
	"crypto/tls"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/sites/discovery"
)

const (
	// surveyTimeout bounds each step of the check before the start. A node that does not answer in time counts as stopped.
	surveyTimeout = 2 * time.Second
	// surveyGrace is how long the check waits for further answers after the first.
	surveyGrace = 100 * time.Millisecond
)

// CheckReleases returns an error if a node of the cluster is running a release below membership.MinLevel. It does not join the
// cluster, and writes nothing. It asks the nodes in Directory or, if that is nil, those of Join and of the last run.
// answered is false if it has reached none.
func (c Config) CheckReleases(ctx context.Context) (answered bool, err error) {
	bundle, err := openBundle(c.Dir)
	if err != nil {
		return false, err
	}
	self := bundle.Identity()
	config, err := c.check(self.Node)
	if err != nil {
		return false, err
	}
	survey := gossip.Survey{Cluster: self.Cluster, Keys: bundle.GossipKeys(), Dialer: config.Network.Dialer}
	members := ask(ctx, survey, config.surveyAddresses(ctx, self.Cluster))
	// Gossip needs seconds to notice a crash, so only a node that answers itself counts as running.
	var suspects []string
	for _, m := range members {
		if membership.Outdated(m) && (m.Site != self.Site || m.Node != self.Node) {
			suspects = append(suspects, m.Addresses.WideGossip.String())
		}
	}
	slices.Sort(suspects)
	if err := confirmOutdated(ctx, survey, slices.Compact(suspects)); err != nil {
		return true, fmt.Errorf("cannot join the cluster: %w; a cluster whose nodes are all stopped upgrades in one step", err)
	}
	return len(members) > 0, nil
}

func ask(ctx context.Context, survey gossip.Survey, addresses []string) []gossip.Member {
	ctx, cancel := context.WithTimeout(ctx, surveyTimeout)
	defer cancel()
	return survey.AskAll(ctx, addresses, surveyGrace)
}

// confirmOutdated returns the error of a node that answers at one of the addresses, and describes itself as outdated.
func confirmOutdated(ctx context.Context, survey gossip.Survey, addresses []string) error {
	ctx, cancel := context.WithTimeout(ctx, surveyTimeout)
	defer cancel()
	outdated, found := fanout.First(ctx, addresses, func(ctx context.Context, address string) (gossip.Member, bool) {
		members, _ := survey.Ask(ctx, address)
		for _, m := range members {
			if m.Addresses.WideGossip.String() == address && membership.Outdated(m) {
				return m, true
			}
		}
		return gossip.Member{}, false
	})
	if !found {
		return nil
	}
	return membership.CheckLevel(outdated)
}

// surveyAddresses lists the wide gossip addresses of the other nodes.
func (c checkedConfig) surveyAddresses(ctx context.Context, cluster string) []string {
	if c.Directory == nil {
		return gossip.KnownAddresses(c.seeds, c.seedFile())
	}
	var addresses []string
	published, _ := discovery.List(ctx, c.Directory, cluster, time.Now()) // a new database has no directory yet
	for _, a := range published {
		addresses = append(addresses, otherPort(a, portRPC, portWideGossip).String())
	}
	return addresses
}

// admitToRaft accepts the nodes of this site that are not outdated. An outdated leader would assign rooms to itself.
func (c *Cluster) admitToRaft(peer certs.Identity) error {
	if err := c.bundle.SameSite()(peer); err != nil {
		return err
	}
	return c.View.CheckPeer(peer)
}

// watchOutdated reports each outdated node that appears, and closes the Raft connections that it made before gossip reported it.
func (c *Cluster) watchOutdated(ctx context.Context) error {
	changes, known := c.gossip.Watch(ctx), map[string]uint64{} // incarnations by Member.ID
	for {
		outdated := map[string]uint64{}
		for _, m := range c.View.Reported() {
			if !membership.Outdated(m) {
				continue
			}
			outdated[m.ID()] = m.Incarnation
			if known[m.ID()] == m.Incarnation {
				continue
			}
			c.logger.Error("outdated node excluded from the cluster", "node", m.ID(), "error", membership.CheckLevel(m))
			c.group.CutOff(func(state tls.ConnectionState) bool {
				peer, err := certs.PeerOf(state)
				return err == nil && c.View.CheckPeer(peer) != nil
			})
		}
		known = outdated
		select {
		case <-changes:
		case <-ctx.Done():
			return nil
		}
	}
}
