package rights

import (
	"cmp"
	"slices"
)

// controlActions are those of a program that controls an account's calls.
var controlActions = []Action{
	Dial, Refer, Place, AddParty, Answer, End, Hold, Play, Deflect, Transfer, PassOn, Redirect, Join, Listen, Record, Script,
	PressRecord, AutoRecord,
}

// actionsOf has the actions that each role may ask for at all. A role or an action that is missing here is refused.
var actionsOf = map[Role][]Action{
	Outsider:      {Dial},
	Endpoint:      {Dial, PassOn},
	User:          {Dial, PassOn, PickUp, Watch, PressRecord},
	Moderator:     {Dial},
	Member:        {Dial},
	Receptionist:  {Dial, Place, AddParty, Answer, End, Hold, Deflect, Transfer, PassOn, Redirect, PressRecord},
	Configuration: controlActions,
	AccountToken:  controlActions,
	Manager:       controlActions,
	Operator:      controlActions,
}

// Decide returns the grant for a request, or a Refusal.
func Decide(r Request) (Grant, error) {
	if !slices.Contains(actionsOf[r.Actor.Role], r.Action) {
		if r.Action == PassOn {
			return Grant{}, ErrNoTransferor
		}
		return Grant{}, Refusal("your role may not " + cmp.Or(string(r.Action), "do that"))
	}
	var grant Grant
	var err error
	switch r.Action {
	case Dial, Refer:
		grant, err = Grant{r.payer(), r.marks()}, r.checkTarget()
	case Watch:
		err = r.checkRoom()
	case Place, AddParty:
		grant.Payer, err = r.Payer, r.checkCall()
	case PassOn:
		grant.Payer, err = r.payer(), r.checkCall()
	case PressRecord, AutoRecord:
		err = cmp.Or(r.checkCall(), r.checkRecording())
	default:
		err = r.checkCall()
	}
	if err != nil {
		return Grant{}, err
	}
	return grant, nil
}
