package sites

import (
	"context"
	"errors"
	"maps"
	"time"

	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/store"
)

// ErrNoOtherNode means that this node cannot reach the conference's focus, and no other node of the site can host it.
var ErrNoOtherNode = errors.New("no other node of the site can host the conference")

const (
	// aroundEvery is how often a node has a room moved because it does not reach its focus.
	// So it does not wander for long among nodes of which each loses another one.
	aroundEvery = 10 * time.Second
	// respondTimeout is how long a node that is to have a conference may take to answer.
	respondTimeout = 600 * time.Millisecond
)

// Around routes around a partial partition. It returns an assignment for this node's callers when their focus is alive and has
// other callers, but is unreachable or inaudible from here.
//
// If the focus is at another site, they get this site's local conference, whatever the verdict on that site is. If it is in this
// site, the conference moves with all its participants to a third node, which most likely reaches both. over is as in Locate.
func (c *Cluster) Around(ctx context.Context, room store.Room, where, over Assignment) (Assignment, error) {
	switch self := c.config.Self.Site; {
	case where.Focus.Site != self && c.Home(room.HomeSite) != self:
		return c.local(ctx, room, over)
	case where.Focus.Site != self || c.movedJustNow(room.ID):
		return Assignment{}, ErrNoOtherNode
	}
	canHost := func(ctx context.Context, n Node) bool {
		return n.Place != c.config.Self && n.Place != where.Focus && n.load() < full && c.responds(ctx, n.Place)
	}
	for n, can := range fanout.InOrder(ctx, candidates(c.config.Nodes(), c.config.Self, room.ID), canHost) {
		if !can {
			continue
		}
		a, err := c.assign(ctx, registry.Assign{Room: string(room.ID), Kind: kinds[where.Kind], Replace: where.Epoch, Floor: where.Epoch}, []Node{n})
		if err == nil {
			c.noteMoved(room.ID)
			c.config.Logger.Warn("moving a conference: its focus is alive but unreachable from this node",
				"room", room.ID, "from", where.Focus.Node, "to", a.Focus.Node)
		}
		return a, err
	}
	return Assignment{}, ErrNoOtherNode
}

func (c *Cluster) movedJustNow(room store.RoomID) bool {
	now := c.config.Clock.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.moved, func(_ store.RoomID, at time.Time) bool { return now.Sub(at) >= aroundEvery })
	_, justNow := c.moved[room]
	return justNow
}

func (c *Cluster) noteMoved(room store.RoomID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.moved[room] = c.config.Clock.Now()
}

func (c *Cluster) responds(ctx context.Context, node store.Place) bool {
	ctx, cancel := context.WithTimeout(ctx, respondTimeout)
	defer cancel()
	return c.config.Peers.Ping(ctx, node) == nil
}
