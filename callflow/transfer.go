package callflow

import (
	"context"
	"errors"
	"slices"

	"github.com/conclave-voice/conclave/callflow/routing"
	"github.com/conclave-voice/conclave/callflow/signaling"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// One of two who are connected may transfer the other to somebody else, and leaves. The account pays for that
// call. So only its own telephone may do it: the first one that it had called, or the one that its calls are
// forwarded to.

// Transfer is the telephone's request.
func (c *call) Transfer(to signaling.Contact) {
	if !c.room.Pair {
		c.steer(to)
		return
	}
	status, err := c.transfer(to)
	if err != nil {
		c.step("transfer", refused, err.Error())
	} else {
		c.step("transfer", ok, readable(to.URI))
	}
	c.leg.Notify(to, status)
}

var (
	errNotOwn = errors.New("the account has not called this telephone for itself")
	errNoCall = errors.New("the account's telephone has no such other call")
)

func (c *call) transfer(to signaling.Contact) (status int, err error) {
	if !c.isOwn() {
		return 403, errNotOwn
	}
	var goal conference.Transfer
	if to.Replaces != nil {
		if !c.attend(*to.Replaces) {
			return 404, errNoCall
		}
	} else if goal, err = c.transferTo(to); err != nil {
		return 403, err
	}
	if err := c.seat.Transfer(goal); err != nil {
		return 503, err
	}
	return 200, nil
}

// isOwn says whether this is an account's own telephone in a call with somebody.
func (c *call) isOwn() bool {
	return c.room.Pair && c.phase == inConference && c.invitation != nil && (c.invitation.Contact != "" || c.role == store.RoleModerator && !c.room.Made)
}

// Attended is the other call of a telephone, and where the one is to go to whom it talks there.
type Attended struct {
	Call signaling.Replaced
	Room store.Room
}

// attend has somebody come here from the telephone's other call, which may be at any node.
func (c *call) attend(other signaling.Replaced) bool {
	ctx, cancel := context.WithTimeout(context.Background(), focusTime)
	defer cancel()
	a, e := Attended{other, *c.room}, c.engine
	if e.Attend(ctx, a) {
		return true
	}
	if e.config.Foci == nil {
		return false
	}
	return slices.ContainsFunc(e.config.Foci.Others(), func(node store.Place) bool {
		done, err := e.config.Foci.Attend(ctx, node, a)
		return err == nil && done
	})
}

// Attend has the one go elsewhere to whom a telephone of this node talks, and says whether there is such a call.
func (e *Engine) Attend(ctx context.Context, a Attended) bool {
	c := e.callBy(a.Call)
	if c == nil {
		return false
	}
	done := make(chan bool, 1)
	c.leg.Do(func() {
		done <- c.isOwn() && c.room.AccountID == a.Room.AccountID && c.seat.Transfer(conference.Transfer{Next: &a.Room}) == nil
	})
	select {
	case is := <-done:
		return is
	case <-ctx.Done():
		return false
	}
}

// callBy finds a call of this node by its dialog; nil: there is none.
func (e *Engine) callBy(dialog signaling.Replaced) *call {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, c := range e.calls {
		if d := c.leg.Dialog(); d != nil && dialog.Is(d) {
			return c
		}
	}
	return nil
}

// goTo has the caller leave for the conference of another two, or for the one that its own two become.
func (c *call) goTo(room store.Room) {
	if !room.Pair {
		c.widen(room)
		return
	}
	if _, elsewhere := c.seat.(*focusLeg); !elsewhere {
		c.seat.Leave(store.CauseMoved)
		<-c.release
	}
	c.room = &room
	c.beginMove(store.CauseMoved)
}

// transferTo is who is called: a telephone that the account trusts, by its address, or a number.
func (c *call) transferTo(to signaling.Contact) (t conference.Transfer, err error) {
	ctx, cancel := c.within()
	defer cancel()
	if routing.Redirected("", c.room.Forward.Trusted).Follow(to.URI, to.Host) == nil && c.engine.mayCallFree(ctx, to) == nil {
		return conference.Transfer{Contact: to.URI}, c.engine.config.Billing.MayCallFree(ctx, c.room.AccountID)
	}
	t.Number, err = c.mayCall(ctx, to.User)
	return t, err
}

// mayCall reads a number that somebody has typed, and says whether the room's account may call it.
func (c *call) mayCall(ctx context.Context, typed string) (number string, err error) {
	if number, err = c.engine.callable(ctx, typed); err != nil {
		return "", err
	}
	account, err := c.engine.config.Catalogue.Account(ctx, store.Scope{}, c.room.AccountID)
	if err != nil {
		return "", err
	}
	return number, c.engine.config.Billing.MayCall(ctx, account, number)
}
