package callflow

import (
	"context"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
)

// How callers follow a conference that moves as planned. What happens after the loss of a focus is in focus_lost.go.
//
// The old focus tells its callers that the conference goes on elsewhere (roster.Standing.Leaving). Each caller gets a seat
// at the new one, and keeps the old one for a while. Its own node mixes it all the time, and knows by either conference who
// is to be heard, so nobody hears the move. The old focus lets go of callers who are late, and of those that are relayed
// to it; then focus_lost.go takes them in.

const (
	// partingTime is how long a caller keeps its seat at the old node: the time in which all others get one at the new one,
	// also while the database is slow. The old node lets go of those who are late a second later.
	partingTime = 3 * time.Second
	// onceMore is how soon an attempt must have failed for another one to be in time.
	onceMore = time.Second
)

var (
	errSamePlace = errors.New("the conference goes on where it was")
	errRelays    = errors.New("the conference's next node is of the release before: it mixes all callers itself")
)

// parting is the old conference of a caller who is in two.
type parting struct {
	seat membership
	due  time.Time // when it leaves that
}

// followIt takes what the conference says about its going elsewhere.
func (c *call) followIt(leaving bool) {
	if !leaving || c.phase != inConference || c.parting != nil || c.stay == nil || c.mixed == nil {
		return
	}
	at, old := c.now(), c.seat
	err := c.followTo()
	if err != nil && !errors.Is(err, errSamePlace) && !errors.Is(err, errRelays) && c.now().Sub(at) < onceMore {
		err = c.followTo() // a firewall may have forgotten the connection to the new focus; this one is new
	}
	if err != nil {
		c.log().Info("the caller could not follow its conference at once; it is moved as after a loss", "error", err)
		if leg, elsewhere := old.(*focusLeg); elsewhere && errors.Is(err, errUnreachable) {
			leg.release(store.CauseMoved) // the old focus's BYE may not get through either
		}
		return
	}
	c.parting = &parting{seat: old, due: at.Add(partingTime)}
}

// followTo gets the caller a seat where its conference goes on.
func (c *call) followTo() error {
	where, err := c.locate(c.where)
	if err != nil {
		return err
	}
	if where.Focus == c.where.Focus {
		return errSamePlace
	}
	a := c.returning(where)
	ctx, cancel := context.WithTimeout(context.Background(), focusTime)
	defer cancel()
	if where.Focus == c.engine.config.Place {
		return c.moveHere(ctx, where, a)
	}
	leg, conf, err := c.reserveAndDial(ctx, where, a)
	if err != nil {
		return err
	}
	if leg.caller == nil {
		c.hangUpAt(leg, store.CauseMoved)
		leg.close()
		return errRelays
	}
	c.arrive(leg, where, conf)
	return nil
}

// partingDue is when tickParting has something to do; zero: never.
func (c *call) partingDue() time.Time {
	if c.parting == nil {
		return time.Time{}
	}
	return c.parting.due
}

// tickParting does what is due.
func (c *call) tickParting(now time.Time) {
	if c.parting != nil && !now.Before(c.parting.due) {
		c.part()
	}
}

// part leaves the conference that the caller comes from.
func (c *call) part() {
	if c.parting == nil {
		return
	}
	old := c.parting.seat
	c.parting = nil
	leg, elsewhere := old.(*focusLeg)
	if !elsewhere {
		old.Leave(store.CauseMoved)
		return
	}
	c.hangUpAt(leg, store.CauseMoved)
	leg.close()
}

// returning is the caller as one who comes from a conference that another takes the place of.
func (c *call) returning(where sites.Assignment) conference.Admission {
	st := c.latest()
	st.Bridged = c.where.Kind == store.KindLocal && where.Kind == store.KindMain
	return conference.Admission{Room: *c.room, Role: st.Role, Participant: c.stay.Participant.ID, Caller: c.seatName(), Language: c.number.Language, Chosen: c.number.Chosen,
		Kind: where.Kind, Epoch: where.Epoch, Run: where.Run, Alone: where.Alone, Standing: &st, Newcomer: c.stranger && st.Bridged, From: c.mixed}
}
