package jambonz

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/store"
)

// maxHairpins bounds the search for the far end of a conversation. The hops of a call allow fewer.
const maxHairpins = 8

// decide returns the error of a command that package rights refuses.
func decide(r rights.Request) error {
	_, err := rights.Decide(r)
	return outbound.CommandError(r.Actor, err)
}

// requestOf collects the facts about a command to a call.
func (a *Application) requestOf(ctx context.Context, k control.Command, live callinfo.Call) (r rights.Request, err error) {
	r = rights.Request{Action: k.Action(), Payer: cmp.Or(k.AdHoc.Owner, k.Account), Call: a.factsOf(ctx, live)}
	storeCtx, cancel := a.node.StoreContext(ctx)
	defer cancel()
	if r.Actor, err = a.config.Directory.WithUser(storeCtx, live.Customer, k.Actor); err != nil {
		return r, fmt.Errorf("read the sender's SIP user: %w", err)
	}
	r.Actor.Account = cmp.Or(k.Account, r.Actor.Account)
	if r.Actor.IsEmployee() && (r.Action == rights.Transfer || r.Action == rights.Deflect) { // other actors are spared these RPCs
		err = a.addMovedParty(ctx, &r, live)
	}
	return r, err
}

func (a *Application) factsOf(ctx context.Context, live callinfo.Call) rights.Call {
	facts := rights.Call{
		Account: live.Account, Phone: live.User, RingsPhone: live.Direction == call.Outbound && live.Status == callinfo.Ringing,
		Emergency: live.Emergency, Intercom: live.Intercom,
	}
	if live.User != "" {
		ctx, cancel := a.node.StoreContext(directory.Local(ctx))
		defer cancel()
		user, _ := a.config.Directory.User(ctx, live.User)
		facts.PhoneAccount, facts.PhoneRecords = user.AccountID, user.RecordCalls
		facts.RecordingAllowed = a.config.Directory.Settings(ctx, live.Customer).Recording.Allowed
	}
	return facts
}

// addMovedParty adds the party that a command would connect to a new target. That is the call's own party, or the caller of a phone
// that rings.
func (a *Application) addMovedParty(ctx context.Context, r *rights.Request, live callinfo.Call) error {
	peer, err := a.peerOf(ctx, live)
	if err != nil {
		return err
	}
	moved, with := live, peer
	if r.Call.RingsPhone {
		moved, with = peer, live
	}
	far, private, err := a.farEnd(ctx, moved)
	if err != nil {
		return err
	}
	r.Call.Moved = rights.Party{
		User: far.User, Account: cmp.Or(moved.Payer, moved.Account), With: with.User, CalledOutside: isCalledNumber(far),
		Private: private || r.Call.RingsPhone && isOfConference(live),
	}
	if own := r.Actor.User; own != nil && live.Invited != "" {
		if calls, _ := a.Board().Live(ctx, callinfo.Filter{Room: live.Invited, User: own.Username}); len(calls) > 0 {
			r.Call.Moved.With = own.Username
		}
	}
	r.Actor.Received = r.Action == rights.Transfer && with.Pair && with.Received && r.Actor.Is(with.User) && !r.Actor.Is(far.User)
	return nil
}

func isCalledNumber(c callinfo.Call) bool {
	return c.Direction == call.Outbound && c.User == "" && strings.Trim(c.To, "+0123456789") == ""
}

// farEnd follows a call through the hairpins of its customer. It returns the last call, and whether that belongs to a conference.
func (a *Application) farEnd(ctx context.Context, c callinfo.Call) (far callinfo.Call, private bool, err error) {
	for range maxHairpins {
		if c.Hairpin == "" {
			return c, false, nil
		}
		other, err := a.Board().Find(ctx, callinfo.Filter{Call: c.Hairpin})
		switch {
		case errors.Is(err, callinfo.ErrNoCall): // it is ending
			return c, false, nil
		case err != nil, other.Customer != c.Customer:
			return c, false, err
		case isOfConference(other):
			return other, true, nil
		}
		if c, err = a.peerOf(ctx, other); err != nil {
			return c, false, err
		}
	}
	return c, true, nil
}

// isOfConference reports whether a call is in a conference that is no two-party bridge, or invites somebody to one.
func isOfConference(c callinfo.Call) bool {
	return c.Room != "" && !c.Pair || c.ForRoom || c.Invited != ""
}

// peerOf returns the other party's call, or the zero value.
func (a *Application) peerOf(ctx context.Context, c callinfo.Call) (callinfo.Call, error) {
	peers, whole := a.Board().Peers(ctx, store.Scope{CustomerID: c.Customer}, []callinfo.Call{c})
	peer, found := peers[c.ID]
	if !found && !whole {
		return peer, callinfo.ErrUnsure
	}
	return peer, nil
}
