package callflow

import (
	"cmp"
	"context"
	"errors"

	"github.com/conclave-voice/conclave/callflow/signaling"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// A moderator's telephone says by REFER who is to be in the conference (RFC 4579): somebody is called into it, or taken
// out. It is told what has come of that.

// steer does what the telephone wants.
func (c *call) steer(to signaling.Contact) {
	switch {
	case c.phase != inConference || c.has.Role != store.RoleModerator || !c.room.Kept():
		c.steered(to, 403, roster.ErrForbidden)
	case to.Leaves:
		err := c.seat.Transfer(conference.Transfer{Out: to.User})
		c.steered(to, statusOfRemoval(err), err)
	default:
		c.callIn(to)
	}
}

// steered notes what has become of it, and tells the telephone.
func (c *call) steered(to signaling.Contact, status int, err error) {
	if err != nil {
		c.step("refer", refused, readable(to.URI)+": "+err.Error())
	} else {
		c.step("refer", ok, readable(to.URI))
	}
	c.refersTo(to, status)
}

// refersTo tells the telephone of its request. It does not wait.
func (c *call) refersTo(to signaling.Contact, status int) {
	c.engine.inform(func(context.Context) { c.leg.Notify(to, status) })
}

func statusOfRemoval(err error) int {
	switch {
	case err == nil:
		return 200
	case errors.Is(err, roster.ErrNotIn):
		return 404
	case errors.Is(err, roster.ErrForbidden):
		return 403
	}
	return 503
}

// callIn has somebody called into the conference.
func (c *call) callIn(to signaling.Contact) {
	in := Invitation{Room: *c.room, Number: to.User, By: "participant " + string(c.stay.Participant.ID), Inviter: c.name, Joined: func() { c.refersTo(to, 200) },
		Told: func(cause store.ReleaseCause) { c.refersTo(to, cmp.Or(statuses[cause], 480)) }}
	if n := c.engine.config.Country.Read(c.publicName()); n.Known() {
		in.InviterNumber = n.Key()
	}
	c.engine.inform(func(ctx context.Context) {
		_, err := c.engine.Invite(ctx, in)
		c.leg.Do(func() {
			if err != nil {
				c.steered(to, 403, err)
			} else {
				c.step("refer", ok, readable(to.URI))
			}
		})
	})
}
