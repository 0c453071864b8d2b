package sites

import (
	"cmp"
	"context"

	"github.com/conclave-voice/conclave/store"
)

// When a standby site has taken over a room's home site, the other sites share its local conference instead of having one each. It is
// not a main conference, because the home site may only be cut off.

// standIn returns the reachable site that has taken over a room's home site, or "".
func (c *Cluster) standIn(room store.Room) string {
	if c.config.StandIn == nil {
		return ""
	}
	if site := c.config.StandIn(c.Home(room.HomeSite)); site == c.config.Self.Site || site != "" && c.unlessSilent(c.config.Welcomes)(site) {
		return site
	}
	return ""
}

func (c *Cluster) sharesLocal(room store.Room) bool {
	return cmp.Or(c.standIn(room), c.config.Self.Site) != c.config.Self.Site
}

func (c *Cluster) askStandIn(ctx context.Context, room store.Room, over uint64) (Assignment, error) {
	return c.askHome(ctx, c.standIn(room), room, over, lookup{usable: func(site string) bool { return site != "" }})
}

// assignLocal returns the shared local conference, or else this site's.
func (c *Cluster) assignLocal(ctx context.Context, room store.Room, over uint64) (Assignment, error) {
	if c.sharesLocal(room) {
		if a, err := c.askStandIn(ctx, room, over); err == nil {
			return a, nil
		}
	}
	return c.here(ctx, room.ID, store.KindLocal, over)
}
