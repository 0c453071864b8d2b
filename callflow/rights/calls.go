package rights

import (
	"cmp"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// checkCall has the rules for acting on a call.
func (r Request) checkCall() error {
	return cmp.Or(r.checkAccount(), r.checkMarks(), r.checkPrivacy(), r.checkReceptionist())
}

// checkAccount keeps an actor of one account to that account's calls and phones. It sees further calls: those that it pays for, and
// those that it makes to the users of other accounts.
func (r Request) checkAccount() error {
	a, c := r.Actor, r.Call
	usesPhone := c.Phone != "" &&
		(r.Action == PassOn || r.Action == PressRecord || c.RingsPhone && (r.Action == Answer || r.Action == Deflect))
	switch {
	case a.Role == AccountToken && usesPhone:
		if c.PhoneAccount != a.Account {
			return ErrOthersPhone
		}
	case a.Account != "" && a.Account != c.Account && r.Action != End:
		return ErrOthersCall
	}
	return nil
}

// checkMarks protects emergency calls, and phones that have answered by themselves.
func (r Request) checkMarks() error {
	a, c := r.Actor, r.Call
	switch {
	case c.Emergency && !(r.Action == End && a.Role == Operator && a.Account == ""):
		return ErrEmergencyCall
	case c.HearsIntercom && r.Action == PassOn:
		return ErrOpenMicrophone
	case c.Intercom && !r.Action.suitsIntercom():
		return ErrIntercom
	}
	return nil
}

// suitsIntercom reports whether an action lets no third party hear the called phone. A new action does not, until it is listed here.
// A Transfer is decided again, as a PassOn or a Redirect.
func (a Action) suitsIntercom() bool {
	return a == Answer || a == End || a == Hold || a == Play || a == Deflect || a == Transfer || a == PassOn
}

// checkPrivacy keeps a conference's call for the colleague whom it has reached.
func (r Request) checkPrivacy() error {
	if moved := r.Call.Moved; moved.Private && !r.Actor.Is(moved.With) && !r.Actor.configures() {
		return ErrPrivate
	}
	return nil
}

// checkRecording lets a user or a receptionist record only at its own phone.
func (r Request) checkRecording() error {
	switch a, c := r.Actor, r.Call; {
	case r.Action == PressRecord && !a.configures() && !a.Is(c.Phone):
		return ErrNotOwnPhone
	case r.Action == PressRecord && c.Phone == "":
		return ErrNoUsersCall
	case !c.RecordingAllowed:
		return ErrRecordingNotAllowed
	case r.Action == PressRecord && c.PhoneRecords == store.RecordCallsOff:
		return ErrUserMayNotRecord
	}
	return nil
}

// checkReceptionist lets a receptionist direct all calls of its customer, but hear only its own, and talk only at its own cost.
func (r Request) checkReceptionist() error {
	a, c := r.Actor, r.Call
	if a.Role != Receptionist || fault.Planted(fault.ReceptionistUnchecked) {
		return nil
	}
	switch r.Action {
	case Answer, Place, AddParty:
		switch {
		case a.User == nil:
			return ErrNoPhone
		case !a.Is(c.Phone), r.Action == Answer && !c.RingsPhone:
			return ErrNotOwnPhone
		case r.Action != Answer && r.Payer != a.OwnAccount():
			return ErrOthersCost
		}
	case Deflect, Transfer, Redirect:
		switch moved := c.Moved; {
		case moved.CalledOutside && !a.Is(moved.With) && a.User != nil && !a.User.CallsOut:
			return ErrCallsOut // it could send a caller to that number, and then take the caller's place
		case a.Is(moved.User) && moved.Account != a.OwnAccount(): // a callee's account would go on paying for the receptionist's leg
			return ErrOthersCost
		}
	}
	return nil
}
