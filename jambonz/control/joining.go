package control

import (
	"context"
	"fmt"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// RoomOf returns a room that an application creates for an account's calls. The same name and home site give the same room; no name gives
// a new one.
func RoomOf(customer store.CustomerID, account store.AccountID, name, site string) conference.Spec {
	r := conference.Spec{AppControlled: true, Room: store.Room{
		ID: store.NewRoomID(), CustomerID: customer, AccountID: account, Name: name, HomeSite: site,
		GuestRole: store.RoleSpeaker, EntrySound: store.SoundNone, ExitSound: store.SoundNone, Keys: map[string]store.Action{},
		Recording: store.RecordingSettings{Mode: store.RecordOnDemand},
	}}
	if name != "" {
		r.ID = store.RoomID(uuid.NewSHA1(uuid.NameSpaceOID, []byte(string(account)+" "+site+" "+name)).String())
	}
	return r
}

// AdHoc has the requested settings of an ad-hoc conference. Each field may be empty.
type AdHoc struct {
	Name    string          `json:"Name,omitempty"`
	Owner   store.AccountID `json:"Owner,omitempty"` // an account of the call's customer
	Prompts roster.Prompts  `json:"Prompts,omitzero"`
}

// PairOf returns a new two-party room for a call.
func PairOf(c callinfo.Call, with string) conference.Spec {
	r := RoomOf(c.Customer, c.Account, "", c.Node.Site)
	r.Name, r.TwoParty, r.MaxParticipants = c.From+" to "+with, true, 2
	r.Root, r.FirstParty = c.Root.OrFirst(c.ID, c.SIPCallID), c.ID
	return r
}

// both finds the call of a command, and another one of the same account.
func (b *Board) both(ctx context.Context, k Command, other store.CallID) (first, second callinfo.Call, err error) {
	if first, err = b.Find(ctx, callinfo.Filter{Scope: k.Scope, Account: k.Account, Call: k.Call}); err != nil {
		return first, second, err
	}
	second, err = b.Find(ctx, callinfo.Filter{Scope: k.Scope, Call: other})
	if err == nil && (first.Account != second.Account || first.ID == second.ID) {
		err = fmt.Errorf("%w call %s: name another call of the same account", store.ErrInvalid, other)
	}
	if err != nil {
		return first, second, err
	}
	// Each call's node decides too, but the refusal of one would come after the other call has left its party.
	marked := rights.Call{Account: first.Account, Intercom: first.Intercom || second.Intercom, Emergency: first.Emergency || second.Emergency}
	if _, err := rights.Decide(rights.Request{Actor: k.Actor, Action: rights.Join, Call: marked}); err != nil {
		return first, second, fmt.Errorf("%w: %v", callinfo.ErrNotNow, err)
	}
	return first, second, nil
}

// Bridge connects two calls, interrupting their current activity.
func (b *Board) Bridge(ctx context.Context, k Command, other store.CallID) error {
	first, second, err := b.both(ctx, k, other)
	if err != nil {
		return err
	}
	if second.Status != callinfo.Answered && second.Direction == "out" {
		return fmt.Errorf("%w: call %s is still ringing", callinfo.ErrNotNow, other)
	}
	k.Verb, k.Room, k.Role = Enter, new(PairOf(first, second.From)), store.RoleModerator
	entered, err := b.Do(ctx, k)
	if err != nil {
		return err
	}
	k.Call, k.Key = other, KeyOf(string(k.Key), other)
	if entered.Room != nil { // that of the first time, if the request has come before
		k.Room = entered.Room
	}
	_, err = b.Do(ctx, k)
	return err
}

// Join adds a call to another's conference. A two-party bridge becomes a conference.
func (b *Board) Join(ctx context.Context, k Command, other store.CallID) error {
	if _, _, err := b.both(ctx, k, other); err != nil {
		return err
	}
	opened, err := b.Do(ctx, Command{Verb: Open, Call: other, Scope: k.Scope, Actor: k.Actor, By: k.By})
	if err != nil {
		return err
	}
	k.Verb, k.Room = Enter, opened.Room
	_, err = b.Do(ctx, k)
	return err
}
