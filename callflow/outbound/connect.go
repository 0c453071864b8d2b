package outbound

import (
	"cmp"
	"context"
	"fmt"

	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// Connection asks to call two numbers or SIP users, one after the other, and to connect them. The account pays for both calls.
type Connection struct {
	Account store.Account
	Actor   rights.Actor
	// First is called first, and hears Second ring. Both are as somebody has typed them.
	First, Second string
	By            string // names the originator in the trace
}

// Connect calls the first number. It returns as Invite does.
func (d *Dialer) Connect(ctx context.Context, want Connection) (store.CallID, error) {
	room := TwoPartyRoom(want.Account, "", d.node.Place.Site)
	in := Invitation{Room: room, Actor: want.Actor, Role: store.RoleModerator, To: dialplan.Number(want.First), By: want.By}
	_, first, err := d.plan(ctx, &in)
	if err != nil {
		return "", fmt.Errorf("the first number: %w", err)
	}
	second, err := d.Check(ctx, Invitation{Room: room, Actor: want.Actor, To: dialplan.Number(want.Second)})
	if err != nil {
		return "", fmt.Errorf("the second number: %w", err)
	}
	if first.Name == second.Name {
		return "", fmt.Errorf("%w: both numbers are %s", store.ErrInvalid, first.CallerID())
	}
	in.Room.Name, in.Caller.Number = first.CallerID(), second.CallerID()
	in.CausedBy(cmp.Or(first.User.Username, second.User.Username))
	d.SetSecondParty(&in.Room, second)
	return d.Invite(ctx, in)
}

// SetSecondParty makes a room of TwoPartyRoom call a number or a SIP user, and adds that to its name.
func (d *Dialer) SetSecondParty(room *conference.Spec, t dialplan.Target) {
	room.Name += " to " + t.CallerID()
	if t.IsNumber() {
		room.Calls = []string{t.Name}
	} else {
		room.Forward.Contact = d.config.Directory.AddressOf(t.AddressName())
	}
}

// TwoPartyRoom returns an unstored room that bridges two calls. They talk in a conference, so failover, moves and recording apply
// to them too. The first party is its moderator, and the conference calls the second: Room.Calls or Room.Forward.
func TwoPartyRoom(payer store.Account, name, site string) conference.Spec {
	return conference.Spec{TwoParty: true, Room: store.Room{
		ID: store.NewRoomID(), CustomerID: payer.CustomerID, AccountID: payer.ID, Name: name, HomeSite: site,
		GuestRole: store.RoleSpeaker, EntrySound: store.SoundNone, ExitSound: store.SoundNone, Music: true, Keys: map[string]store.Action{},
		Recording: store.RecordingSettings{Mode: store.RecordOnDemand},
	}}
}

// BridgeTo returns the handler of a phone's call to a target that needs a second leg.
func (d *Dialer) BridgeTo(t dialplan.Target) dialplan.Handler {
	f := store.ForwardingTo(t.Grant.Payer, t.Name)
	if !t.IsNumber() {
		f = store.Forwarding{AccountID: t.Grant.Payer, Contact: d.config.Directory.AddressOf(t.AddressName()), Intercom: t.Grant.Intercom}
	}
	return dialplan.Handler{Number: t.Label(), Application: store.ApplicationForward, Forwarding: f}
}

// ForwardingRoom is TwoPartyRoom for a handler that forwards calls.
func ForwardingRoom(payer store.Account, h dialplan.Handler, site string) conference.Spec {
	room := TwoPartyRoom(payer, h.Number, site)
	room.Forward, room.Language = h.Forwarding, h.Language
	if number := h.Forwarding.Number(); number != "" {
		room.Calls, room.Forward.Contact = []string{number}, ""
	}
	return room
}

// LacksDestination reports whether a room of TwoPartyRoom has no second party yet.
func LacksDestination(room *conference.Spec) bool {
	return conference.PolicyOf(*room).Dial == conference.DialPeer && len(room.Calls) == 0 && room.Forward.Contact == ""
}
