package rights

import (
	"cmp"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// checkTarget has the rules for reaching a target.
func (r Request) checkTarget() error {
	a, t := r.Actor, r.Target
	switch {
	case t.Reach == EmergencyService: // the dial plan offers it only to phones, and no right is needed
		return nil
	case t.Reach == Room:
		return r.checkRoom()
	case a.Role == Outsider && t.Reach != OwnNumber && t.Reach != Inside:
		return Refusal("a caller without a password reaches only access numbers")
	case r.Action == Refer && t.isNumber() && !a.RefersNumbers && !fault.Planted(fault.ReferUnchecked):
		return ErrReferNumbers // a carrier charges us for that call, and we do not see how long it lasts
	case a.Role == Receptionist && a.User == nil && t.isNumber():
		return ErrNoPhone // it has no account that could pay
	case t.Reach == Outside || t.Reach == Short:
		return r.checkCallsOut()
	}
	return nil
}

// checkCallsOut applies the right of SIP users to call outside numbers.
func (r Request) checkCallsOut() error {
	a := r.Actor
	if owner := r.Call.Owner.User; a.Role == Moderator && owner != nil && !owner.CallsOut {
		return ErrOwnerCallsOut // otherwise an employee could call out by making a room
	}
	// A user may send a caller on to a colleague's mobile, and a moderator has the room's right. Neither needs a short number for that.
	exempt := (a.Received || a.Role == Moderator) && r.Target.Reach == Outside
	if a.User != nil && !a.User.CallsOut && !exempt {
		return ErrCallsOut
	}
	return nil
}

// checkRoom decides who reaches a room by its id. Events and guest links show that id, so knowing it gives no right. The account's
// phones reach the account's rooms. A room that a person owns is only that person's.
func (r Request) checkRoom() error {
	a, room := r.Actor, r.Target
	account := a.OwnAccount()
	if a.configures() || a.Role == Endpoint {
		account = cmp.Or(account, r.Call.Account)
	}
	switch {
	case room.Owner.User != nil && a.Is(room.Owner.User.Username):
		return nil
	case account != room.Account:
		return ErrOthersRoom
	case room.Owner.Person != "" && !a.configures() && !fault.Planted(fault.RoomIDAdmits):
		return ErrOwnedRoom
	}
	return nil
}

// payer returns the account that pays for the call to the target.
func (r Request) payer() store.AccountID {
	setting, t := r.Call.Setting, r.Target
	switch {
	case setting == InRoom: // one stay covers the call and the conference
		return r.Call.Account
	case setting == NewCall && (t.Reach == Colleague || t.Reach == Group || t.Reach == Room || t.Reach == OwnNumber):
		return t.Account // as for a call from a carrier
	case setting == TwoParty && t.Reach == Group:
		return t.Account
	case setting == AdHoc && fault.Planted(fault.ForwardingMischarged):
		return r.Call.Account
	}
	return cmp.Or(r.Actor.OwnAccount(), r.Call.Account)
}

// marks returns those of the call to the target.
func (r Request) marks() Marks {
	if r.Target.Reach == EmergencyService { // the service must be able to call back
		return Marks{Emergency: true}
	}
	// Intercom opens a microphone, so the callee must see which colleague is listening.
	named := r.Actor.Role == User && !r.Wants.Withheld
	return Marks{Withheld: r.Wants.Withheld, Intercom: r.Wants.Intercom && named && r.Target.Reach == Colleague && r.Target.AllowsIntercom}
}
