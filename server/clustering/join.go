package clustering

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/sites/reach"
)

const (
	// joinTimeout bounds the wait for the cluster at startup. After it the node takes calls anyway.
	joinTimeout  = 20 * time.Second
	joinInterval = 50 * time.Millisecond
)

// Join waits until Joined succeeds, so that the first callers are not put into local conferences, or logs a timeout.
// Then it fetches revocations, admin commands and lockouts.
func (c *Cluster) Join(ctx context.Context) {
	c.awaitJoined(ctx)
	c.Credentials.SyncLists(ctx)
	c.Admin.Poll(ctx)
	c.Admin.Apply()
	if c.lockouts != nil {
		c.lockouts.Fetch(ctx)
	}
}

func (c *Cluster) awaitJoined(ctx context.Context) {
	deadline := c.clock.After(joinTimeout)
	for err := c.Joined(); err != nil; err = c.Joined() {
		select {
		case <-c.clock.After(joinInterval):
		case <-deadline:
			c.logger.Warn("timeout joining the cluster; taking calls anyway", "because", err)
			return
		case <-ctx.Done():
			return
		}
	}
}

// Joined returns an error until the node is in its site's Raft group and has a verdict on every other site.
func (c *Cluster) Joined() error {
	self, members := c.View.Self(), c.View.Members()
	if len(c.config.seeds) > 0 && len(members) == 1 {
		return errors.New("no node in --join has responded")
	}
	registered := false
	err := c.group.View(func(s *registry.State) {
		n, found := s.Node(self.Node)
		registered = found && !n.Gone && n.Incarnation == c.incarnation
	})
	if err != nil || !registered {
		return errors.New("the node is not yet a member of the site's Raft group")
	}
	for _, m := range members {
		if m.Site != self.Site && m.Alive && c.prober.Verdict(m.Site) == reach.Unknown {
			return fmt.Errorf("site %s has not been probed", m.Site)
		}
	}
	return nil
}
