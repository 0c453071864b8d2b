package focus

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
)

const (
	parallelMoves = 16
	moveTimeout   = 5 * time.Second
)

// Mover assigns conferences to nodes; a sites.Cluster.
type Mover interface {
	Stays(room store.Room, kind store.ConferenceKind) bool
	MoveAway(ctx context.Context, room store.Room, kind store.ConferenceKind, epoch uint64) (sites.Assignment, error)
}

// Evacuator moves conferences off a node that should no longer host them: all of them while it drains or stops, and those whose room has
// another home site because a site drain has begun or ended.
//
// Package sites assigns the new focus. The callers follow by a planned move, without a break in their audio.
// An Evacuator is not safe for concurrent use.
type Evacuator struct {
	Host     *conference.Host
	Locator  Mover
	Draining func() bool
	Logger   hclog.Logger

	failed map[store.ConferenceID]bool // in the last sweep, and logged then
}

// Sweep starts the moves that are due. Call it periodically, so that failed moves are retried.
func (e *Evacuator) Sweep(ctx context.Context) {
	var g errgroup.Group
	g.SetLimit(parallelMoves)
	var mu sync.Mutex
	failed := map[store.ConferenceID]bool{}
	for _, c := range e.Host.Conferences() {
		// A conference that began without the site's quorum stays on this node until it ends.
		if c.Leaving() || c.Alone() || !e.Draining() && e.Locator.Stays(c.Room().Room, c.Row().Kind) {
			continue
		}
		g.Go(func() error {
			err := e.move(ctx, c)
			if err == nil {
				return nil
			}
			if !e.failed[c.ID()] {
				e.Logger.Warn("cannot move a conference; it stays here for now", "conference", c.ID(), "room", c.Room().ID, "error", err)
			}
			mu.Lock()
			defer mu.Unlock()
			failed[c.ID()] = true
			return nil
		})
	}
	_ = g.Wait()
	e.failed = failed
}

// Moving reports whether callers have yet to follow a moved conference.
func (e *Evacuator) Moving() bool {
	return slices.ContainsFunc(e.Host.Conferences(), (*conference.Conference).Leaving)
}

func (e *Evacuator) move(ctx context.Context, c *conference.Conference) error {
	ctx, cancel := context.WithTimeout(ctx, moveTimeout)
	defer cancel()
	row := c.Row()
	to, err := e.Locator.MoveAway(ctx, c.Room().Room, row.Kind, row.Epoch)
	if err != nil {
		return err
	}
	e.Logger.Info("moving a conference", "conference", row.ID, "room", row.RoomID, "site", to.Focus.Site, "node", to.Focus.Node)
	reason := store.EndMoved
	if e.Draining() {
		reason = store.EndDrain
	}
	e.Host.Move(row.RoomID, row.Kind, to.Epoch, reason)
	return nil
}
