package callflow

import (
	"context"

	"github.com/conclave-voice/conclave/contain"
	"github.com/conclave-voice/conclave/store"
)

// Where a room wants it, a participant whose call was lost is called, and comes back by a key: in its role, and
// muted if it was.

// callBack has that done, once: who is lost again is not called again.
func (c *call) callBack() {
	lost := c.row.Cause == store.CauseLost || c.row.Cause == store.CauseMediaTimeout
	if !lost || c.browser != nil || !c.room.CallBack || !c.hasBeenIn() || c.invitation != nil && c.invitation.Back != nil {
		return
	}
	number := "+" + c.row.To
	switch from := c.engine.config.Country.Read(c.row.From); {
	case c.invitation != nil && c.invitation.Contact != "": // To is a SIP user or address, even if it has digits alone
		return
	case c.invitation != nil:
	case !from.Known():
		return
	case !c.asserted:
		c.step("call-back", refused, errNotAsserted.Error())
		return
	default:
		number = from.String()
	}
	had := c.has
	in := Invitation{Room: *c.room, Role: had.Role, Number: number, By: "call " + string(c.row.ID) + ", which was lost", Back: &had,
		Withheld: c.row.Withheld}
	e := c.engine
	e.gone.Add(1)
	go func() {
		defer e.gone.Done()
		_ = contain.Do("call back", e.config.Logger, func() error {
			ctx, cancel := e.forStore(context.Background())
			defer cancel()
			if _, err := e.Invite(ctx, in); err != nil {
				e.config.Logger.Info("a participant whose call was lost is not called", "room", in.Room.ID, "number", in.Number, "reason", err)
			}
			return nil
		})
	}()
}
