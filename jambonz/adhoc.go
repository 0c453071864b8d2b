package jambonz

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/store"
)

func (l controlledCall) Open(k control.Command) (room conference.Spec, in bool, err error) {
	m := l.member
	err = l.inTurn(func() (err error) {
		ctx, cancel := l.call.Node.StoreContext(context.Background())
		defer cancel()
		switch in = m.Joined() || m.Joining(); {
		case l.opened != nil:
			room, in = *l.opened, true
			return adHoc{l.controller, k}.reuse(ctx, &room)
		case in && !m.Policy().TwoParty:
			room = *m.Room()
			return adHoc{l.controller, k}.reuse(ctx, &room)
		case in && (!m.Joined() || !m.State().Connected):
			return notNow("the other party has not answered yet")
		}
		if room, err = (adHoc{l.controller, k}).create(ctx, in); err != nil {
			return err
		}
		if in && m.Transfer(conference.Transfer{Next: &room, Both: true}) != nil {
			return notNow("its conference is moving; try again")
		}
		l.opened = new(room)
		return nil
	})
	return room, in, err
}

// adHoc is a request for the ad-hoc conference of a call. It runs on the call's turn.
type adHoc struct {
	*controller
	request control.Command
}

// create returns the room of a new conference. It refuses what would otherwise fail only after the parties have left their bridge.
func (a adHoc) create(ctx context.Context, bridged bool) (conference.Spec, error) {
	c, want := a.call, a.request.AdHoc
	owner, err := a.owner(ctx)
	if err != nil {
		return conference.Spec{}, err
	}
	room := control.RoomOf(c.Payer.Customer, owner, "", c.Node.Place.Site)
	room.Name, room.Opener, room.AfterCut = cmp.Or(want.Name, "Conference of "+c.PublicName()), c.Row.ID, store.AfterCutBridge
	room.Root = c.Root()
	room.Billed, room.Prompts, room.Music = true, want.Prompts, want.Prompts.Music != ""
	if want.Prompts.Join != "" {
		room.EntrySound = store.SoundTone
	}
	if want.Prompts.Leave != "" {
		room.ExitSound = store.SoundTone
	}
	participants := 1
	if bridged {
		participants = 2
	}
	return room, cmp.Or(a.checkPrompts(&room), a.checkOwner(ctx, &room, participants), a.checkInvitee(ctx, room))
}

// checkInvitee refuses a conference whose purpose is a call that cannot be made.
func (a adHoc) checkInvitee(ctx context.Context, room conference.Spec) error {
	if a.request.To.Type == "" {
		return nil
	}
	_, err := a.app.config.Dialer.Check(ctx, outbound.Invitation{Room: room, Actor: a.request.Actor, To: destinationOf(a.request.To)})
	if errors.Is(err, outbound.ErrNodeBusy) { // another node may make the call
		return nil
	}
	return outbound.CommandError(a.request.Actor, err)
}

// reuse checks a request for a conference that exists. It usually precedes one more participant.
func (a adHoc) reuse(ctx context.Context, room *conference.Spec) error {
	want := a.request.AdHoc
	has := control.AdHoc{Name: room.Name, Owner: room.AccountID, Prompts: room.Prompts}
	if cmp.Or(want.Name, has.Name) != has.Name || cmp.Or(want.Owner, has.Owner) != has.Owner || cmp.Or(want.Prompts, has.Prompts) != has.Prompts {
		return notNow("the call is already in a conference with another name, owner or prompts; they cannot be changed")
	}
	if room.Opener == "" { // a verb has named it
		return nil
	}
	return a.checkOwner(ctx, room, 1)
}

// owner returns the account that the request names, or else that of the call's SIP user, or else the call's. The last two differ
// when a user has called a colleague, whose account pays for the call.
func (a adHoc) owner(ctx context.Context) (store.AccountID, error) {
	c, directory := a.call, a.app.config.Directory
	if named := cmp.Or(a.request.AdHoc.Owner, a.request.Account); named != "" {
		_, err := directory.Account(ctx, store.Scope{CustomerID: c.Payer.Customer}, named)
		if errors.Is(err, store.ErrNotFound) {
			err = fmt.Errorf("%w owner: name an account of the call's customer", store.ErrInvalid)
		}
		return named, err
	}
	if c.Party.User == "" {
		return c.Payer.Account, nil
	}
	if user, customer := directory.User(ctx, c.Party.User); customer == c.Payer.Customer {
		if _, err := directory.Account(ctx, a.request.Scope, user.AccountID); !errors.Is(err, store.ErrNotFound) {
			return user.AccountID, err
		}
	}
	return c.Payer.Account, nil
}

func (a adHoc) checkOwner(ctx context.Context, room *conference.Spec, participants int) error {
	if !room.Billed {
		return nil
	}
	err := a.call.Node.Billing.MayConference(ctx, room.AccountID, participants)
	if errors.Is(err, billing.ErrAdHocOff) || errors.Is(err, billing.ErrBlocked) || errors.Is(err, store.ErrAccountFull) {
		return notNow(err.Error())
	}
	return err
}

func (a adHoc) checkPrompts(room *conference.Spec) error {
	wanted, audio := conference.PromptsOf(room), &a.call.Audio
	if wanted != nil {
		audio.Fetch(room.CustomerID, wanted...)
	}
	for _, id := range wanted {
		if !audio.Library().Has(audio.Language(), id) {
			return fmt.Errorf("%w prompt %q: the customer has none of this name, or the database is unavailable; "+
				"upload it with conclave prompts upload", store.ErrInvalid, id)
		}
	}
	return nil
}
