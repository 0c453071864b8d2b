package dialplan

import (
	"fmt"

	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/store"
)

// authorize asks package rights about a target, and returns the target with its grant.
func (p plan) authorize(t Target) (_ Target, err error) {
	r := rights.Request{
		Actor: p.Actor, Action: rights.Dial, Call: p.Call,
		Target: rights.Target{Reach: p.reachOf(t), Account: t.Account(), Owner: t.owner},
		Wants:  rights.Marks{Withheld: p.Wants.Withheld || t.Prefix.Hides, Intercom: p.Wants.Intercom || t.Prefix.Intercom},
	}
	if p.Origin == FromReferral {
		r.Action = rights.Refer
	}
	r.Target.AllowsIntercom = r.Wants.Intercom && p.Office != nil && p.Office.Settings().Intercom
	// A phone's own intercom key falls back to an ordinary call, but a user who dials the code is told why it does not work.
	switch t.Grant, err = rights.Decide(r); {
	case err != nil:
	case t.Prefix.Intercom && !r.Target.AllowsIntercom:
		err = explainedUnknown("the office does not allow intercom; allow it with conclave office set --intercom")
	case t.Prefix.Intercom && !t.Grant.Intercom:
		err = explainedUnknown("intercom is only for a colleague who is shown the caller")
	default:
		return t, nil
	}
	if t.Shortcut != "" {
		err = fmt.Errorf("%s: %w", t.Shortcut, err)
	}
	return Target{}, err
}

func (p plan) reachOf(t Target) rights.Reach {
	switch {
	case t.IsEmergency():
		return rights.EmergencyService
	case t.RouteKind() == store.RouteShort:
		return rights.Short
	case t.Kind == Carrier, t.Foreign:
		return rights.Outside
	case t.Kind == OwnNumber, p.To.form == admitted:
		return rights.OwnNumber
	case t.Kind == OwnRoom:
		return rights.Room
	case t.Kind == SIPUser:
		return rights.Colleague
	case t.Kind == Group:
		return rights.Group
	}
	return rights.Inside
}
