package sites

import (
	"context"
	"errors"
	"fmt"

	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/store"
)

// While a site drains, its standby site stands in for it. All sites' registries learn the standby from the admin command. A node that has
// not learned it queries the draining site, which forwards the query. So all get the same answer, and a room has one main conference.

// ErrNotHome means that the queried site is neither the room's home nor its standby site.
var ErrNotHome = errors.New("the room's conferences do not run in this site")

// maxStandbyChain bounds a chain of standby sites.
const maxStandbyChain = 16

// Home returns the site that currently hosts the main conferences of rooms whose home is site: site itself or, while it drains, its
// standby site. A draining site without a standby keeps its rooms.
func (c *Cluster) Home(site string) string {
	home := site
	_ = c.config.Registry.View(func(s *registry.State) {
		for range maxStandbyChain {
			drain := s.AdminCommand(registry.DrainSite, home)
			if !drain.On || drain.Standby == "" {
				return
			}
			home = drain.Standby
		}
		home = site // a cycle
	})
	return home
}

// WhereIs serves another site's lookup of a room whose home, or standby site, is this site. A draining home site forwards the
// lookup. Any other site returns ErrNotHome.
func (c *Cluster) WhereIs(ctx context.Context, room store.Room, over uint64, mixers ...store.Place) (Assignment, error) {
	self := c.config.Self.Site
	if room.HomeSite == "" { // a room without a home runs at the queried site
		room.HomeSite = self
	}
	if c.standIn(room) == self {
		return c.here(ctx, room.ID, store.KindLocal, over, mixers...)
	}
	home := c.Home(room.HomeSite)
	if home != self && room.HomeSite != self { // the querying node may have newer state
		c.config.Learn(ctx)
		home = c.Home(room.HomeSite)
	}
	switch self {
	case home:
		return c.here(ctx, room.ID, store.KindMain, over, mixers...)
	case room.HomeSite:
		return c.askHome(ctx, home, room, over, lookup{usable: c.unlessSilent(c.config.Welcomes)}, mixers...)
	}
	return Assignment{}, fmt.Errorf("room %s of site %s: %w", room.ID, room.HomeSite, ErrNotHome)
}

// Stays reports whether a conference of the room may remain in this site.
func (c *Cluster) Stays(room store.Room, kind store.ConferenceKind) bool {
	if kind == store.KindLocal {
		return !c.sharesLocal(room)
	}
	return c.Home(room.HomeSite) == c.config.Self.Site
}

// MoveAway reassigns a room, whose conference has the given epoch here, to another node. That is a node of this site, unless the
// site is draining or is no longer the room's standby site; then it is a node of the room's current home. It fails if no node
// accepts the room.
func (c *Cluster) MoveAway(ctx context.Context, room store.Room, kind store.ConferenceKind, epoch uint64) (Assignment, error) {
	if c.Stays(room, kind) {
		return c.here(ctx, room.ID, kind, epoch)
	}
	if kind == store.KindLocal {
		return c.askStandIn(ctx, room, epoch)
	}
	return c.askHome(ctx, c.Home(room.HomeSite), room, epoch, lookup{usable: c.unlessSilent(c.config.Reachable)})
}
