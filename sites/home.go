package sites

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/store"
)

// lookup is the policy for asking another site.
type lookup struct {
	usable func(site string) bool
	// waitWhileUsable waits for a silent site for as long as it is usable. A local conference that a new caller opens stays separate from the
	// main one, which a delay of a second must not cause.
	waitWhileUsable bool
	// prefer has the nodes of this site that come first for a new assignment.
	prefer []store.Place
}

// askHome asks the room's home site, or the one that stands in for it: a few of its nodes at once, of which the first answer holds.
// It waits for a site that answers a ping, because that may be electing a leader.
func (c *Cluster) askHome(ctx context.Context, site string, room store.Room, over uint64, l lookup, given ...store.Place) (Assignment, error) {
	if !l.usable(site) {
		return Assignment{}, fmt.Errorf("site %s is not reachable", site)
	}
	nodes := first(of(c.config.Nodes(), site, room.ID), askNodes)
	if len(nodes) == 0 {
		return Assignment{}, fmt.Errorf("no node of site %s is known", site)
	}
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	answers, signs := make(chan answer, len(nodes)), make(chan error, len(nodes))
	mixers := slices.Concat(given, c.config.Mixers(room.ID))
	awaitQueries := fanout.Start(nodes, func(node Node) {
		a, err := c.config.Peers.WhereIs(ctx, node.Place, room, over, mixers...)
		answers <- answer{a, err}
	})
	awaitPings := fanout.Start(nodes, func(node Node) { signs <- c.ping(ctx, node.Place, l) })
	defer awaitQueries()
	defer awaitPings()
	defer cancel()
	return c.firstAnswer(site, len(nodes), answers, signs)
}

func (c *Cluster) ping(ctx context.Context, node store.Place, l lookup) error {
	for {
		within, cancel := context.WithTimeout(ctx, pingTime)
		err := c.config.Peers.Ping(within, node)
		timedOut := within.Err() != nil && ctx.Err() == nil
		cancel()
		if err == nil || !timedOut || !l.waitWhileUsable || !l.usable(node.Site) {
			return err
		}
	}
}

type answer struct {
	Assignment
	err error
}

// firstAnswer waits for one of n nodes to answer, or for none to be alive.
func (c *Cluster) firstAnswer(site string, n int, answers <-chan answer, signs <-chan error) (Assignment, error) {
	for failed, silent := 0, 0; ; {
		select {
		case a := <-answers:
			if a.err == nil || errors.Is(a.err, ErrNotHome) {
				return a.Assignment, a.err
			}
			c.config.Logger.Debug("focus lookup at a node of the home site failed", "site", site, "error", a.err)
			failed++
			if failed == n {
				c.setSilent(site)
				return Assignment{}, a.err
			}
		case err := <-signs:
			if err == nil {
				signs = nil // it lives: its answer is worth waiting for
				continue
			}
			silent++
			if silent == n {
				c.setSilent(site)
				return Assignment{}, fmt.Errorf("no node of site %s responds: %w", site, err)
			}
		}
	}
}
