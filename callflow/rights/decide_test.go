package rights

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/store"
)

// rita is the SIP user of the actors. Her account is "own", bob's is "bobs", and that of the call or the room is "calls".
var (
	rita   = &store.SIPUser{Username: "rita", AccountID: "own", CallsOut: true}
	barred = &store.SIPUser{Username: "rita", AccountID: "own"}
	bob    = &store.SIPUser{Username: "bob", AccountID: "bobs"}
)

var actors = map[string]Actor{
	"outsider": {Role: Outsider}, "endpoint": {Role: Endpoint}, "moderator": {Role: Moderator},
	"user": {Role: User, User: rita}, "barred": {Role: User, User: barred}, "called": {Role: User, User: barred, Received: true},
	"application": {}, "group": {Account: "own"},
	"reader": {Role: Reader}, "member": {Role: Member, User: rita},
	"desk": {Role: Receptionist, User: rita}, "barred-desk": {Role: Receptionist, User: barred}, "phoneless-desk": {Role: Receptionist},
	"token": {Role: AccountToken, Account: "calls"}, "manager": {Role: Manager}, "operator": {Role: Operator},
	"unknown": {Role: "of a later release"},
}

// Sets of actors.
const (
	programs = "application token manager operator "
	desks    = "desk barred-desk phoneless-desk "
	users    = "user barred called "
	// ofOwnAccount and ofAnyAccount are all who may dial.
	ofOwnAccount = users + "group member desk barred-desk "
	ofAnyAccount = programs + "endpoint moderator phoneless-desk "
)

// payers has the actors that are granted a request, by the payer. All others are refused.
type payers map[store.AccountID]string

func dial(setting Setting, t Target) Request {
	return Request{Action: Dial, Call: Call{Setting: setting}, Target: t}
}

func on(action Action, c Call) Request { return Request{Action: action, Call: c} }

var decisions = []struct {
	name    string
	request Request
	want    payers
}{
	{"an outside number", dial(TwoParty, Target{Reach: Outside}),
		payers{"own": "user called group member desk", "calls": programs + "endpoint moderator"}},
	{"an outside number from an ad-hoc conference", dial(AdHoc, Target{Reach: Outside}),
		payers{"own": "user called group member desk", "calls": programs + "endpoint moderator"}},
	{"a short number", dial(TwoParty, Target{Reach: Short}), payers{"own": "user group member desk", "calls": programs + "endpoint moderator"}},
	{"an outside number from a room", dial(InRoom, Target{Reach: Outside}),
		payers{"calls": programs + "endpoint moderator user called group member desk"}},
	{"an outside number from a barred person's room",
		Request{Action: Dial, Call: Call{Setting: InRoom, Owner: Owner{"bob", bob}}, Target: Target{Reach: Outside}},
		payers{"calls": programs + "endpoint user called group member desk"}},
	{"an access number", dial(NewCall, Target{Reach: OwnNumber}), payers{"": ofOwnAccount + programs + "endpoint moderator outsider"}},
	{"an emergency service", dial(NewCall, Target{Reach: EmergencyService}), payers{"own": ofOwnAccount, "calls": ofAnyAccount + "outsider"}},
	{"a colleague", dial(NewCall, Target{Reach: Colleague, Account: "bobs"}), payers{"bobs": ofOwnAccount + ofAnyAccount}},
	{"a colleague in a transfer", dial(TwoParty, Target{Reach: Colleague, Account: "bobs"}), payers{"own": ofOwnAccount, "calls": ofAnyAccount}},
	{"a group in a transfer", dial(TwoParty, Target{Reach: Group, Account: "bobs"}), payers{"bobs": ofOwnAccount + ofAnyAccount}},

	{"a room of the own account", dial(TwoParty, Target{Reach: Room, Account: "own"}), payers{"own": ofOwnAccount}},
	{"a room of the call's account", dial(TwoParty, Target{Reach: Room, Account: "calls"}), payers{"calls": programs + "endpoint"}},
	{"bob's room in the own account", dial(TwoParty, Target{Reach: Room, Account: "own", Owner: Owner{"bob", bob}}), payers{"own": "group"}},
	{"bob's room in the call's account", dial(TwoParty, Target{Reach: Room, Account: "calls", Owner: Owner{"bob", bob}}),
		payers{"calls": programs}},
	{"rita's room in any account", dial(NewCall, Target{Reach: Room, Account: "bobs", Owner: Owner{"rita", rita}}),
		payers{"bobs": users + "member desk barred-desk"}},
	{"a room whose owner's phone is unknown", dial(NewCall, Target{Reach: Room, Account: "own", Owner: Owner{Person: "rita"}}),
		payers{"own": "group"}},
	{"a room of the own account", Request{Action: Watch, Target: Target{Reach: Room, Account: "own"}}, payers{"": users}},
	{"bob's room", Request{Action: Watch, Target: Target{Reach: Room, Account: "own", Owner: Owner{"bob", bob}}}, nil},
	{"to a SIP host", Request{Action: Refer}, payers{"calls": programs, "own": "group"}},
	{"to a number", Request{Action: Refer, Target: Target{Reach: Outside}}, nil},

	{"at the own phone and cost", Request{Action: Place, Payer: "own", Call: Call{Phone: "rita"}}, payers{"own": programs + "desk barred-desk"}},
	{"at bob's phone", Request{Action: Place, Payer: "own", Call: Call{Phone: "bob"}}, payers{"own": programs}},
	{"at the call's cost", Request{Action: AddParty, Payer: "calls", Call: Call{Phone: "rita"}}, payers{"calls": programs}},

	{"at the own phone", on(Answer, Call{Phone: "rita", PhoneAccount: "calls", RingsPhone: true}), payers{"": programs + "desk barred-desk"}},
	{"at bob's phone", on(Answer, Call{Phone: "bob", PhoneAccount: "bobs", RingsPhone: true}), payers{"": "application manager operator"}},
	{"that the own phone makes", on(Answer, Call{Phone: "rita"}), payers{"": programs}},
	{"of bob", on(PickUp, Call{Phone: "bob"}), payers{"": users}},
	{"that invites bob to a conference", on(PickUp, Call{Moved: Party{Private: true, With: "bob"}}), nil},
	{"that bob has made to an outside number", on(Transfer, Call{Moved: Party{CalledOutside: true, With: "bob"}}),
		payers{"": programs + "desk phoneless-desk"}},
	{"of anybody", on(End, Call{}), payers{"": programs + desks + "group"}},
	{"to an emergency service", on(End, Call{Emergency: true}), payers{"": "operator"}},
	{"to an emergency service", on(PassOn, Call{Emergency: true}), nil},
	{"by intercom", on(Hold, Call{Intercom: true}), payers{"": programs + desks}},
	{"by intercom", on(Play, Call{Intercom: true}), payers{"": programs}},
	{"of a caller", on(Deflect, Call{}), payers{"": programs + desks}},
	{"of a caller", on(Redirect, Call{}), payers{"": programs + desks}},
	{"between bob and a conference", on(Transfer, Call{Moved: Party{Private: true, With: "bob"}}), payers{"": programs}},
	{"between rita and a conference", on(Transfer, Call{Moved: Party{Private: true, With: "rita"}}), payers{"": programs + "desk barred-desk"}},
	{"of rita at bob's cost", on(Transfer, Call{Moved: Party{User: "rita", Account: "bobs"}}), payers{"": programs + "phoneless-desk"}},
	{"of a call", on(PassOn, Call{Setting: TwoParty}), payers{"own": users + "desk barred-desk", "calls": programs + "endpoint phoneless-desk"}},
	{"whose microphone is open", on(PassOn, Call{HearsIntercom: true}), nil},
	{"of anybody", on(Join, Call{}), payers{"": programs}},
	{"of anybody", on(Listen, Call{}), payers{"": programs}},
	{"of anybody", on(Record, Call{}), payers{"": programs}},
	{"of rita", on(PressRecord, Call{Phone: "rita", PhoneAccount: "calls", RecordingAllowed: true}),
		payers{"": programs + users + "desk barred-desk"}},
	{"of bob", on(PressRecord, Call{Phone: "bob", PhoneAccount: "bobs", RecordingAllowed: true}), payers{"": "application manager operator"}},
	{"of an outside caller", on(PressRecord, Call{RecordingAllowed: true}), nil},
	{"without the operator's permission", on(PressRecord, Call{Phone: "rita"}), nil},
	{"that is turned off", on(PressRecord, Call{Phone: "rita", RecordingAllowed: true, PhoneRecords: store.RecordCallsOff}), nil},
	{"with the operator's permission", on(AutoRecord, Call{RecordingAllowed: true}), payers{"": programs}},
	{"without the operator's permission", on(AutoRecord, Call{}), nil},
	{"in an emergency", on(AutoRecord, Call{RecordingAllowed: true, Emergency: true}), nil},
	{"by intercom", on(AutoRecord, Call{RecordingAllowed: true, Intercom: true}), nil},
	{"in any call", on(Script, Call{}), payers{"": programs}},
	{"by intercom", on(Redirect, Call{Intercom: true}), nil},
	{"by intercom", on(Join, Call{Intercom: true}), nil},
	{"by intercom", on(Listen, Call{Intercom: true}), nil},
	{"by intercom", on(Record, Call{Intercom: true}), nil},
	{"in an intercom call", on(Script, Call{Intercom: true}), nil},
	{"without an action", Request{}, nil},
}

func TestEachActionOfEachActor(t *testing.T) {
	for _, d := range decisions {
		want := map[string]string{}
		for payer, names := range d.want {
			for name := range strings.FieldsSeq(names) {
				want[name] = "granted, payer: " + string(payer)
			}
		}
		for name, actor := range actors {
			r := d.request
			r.Actor, r.Call.Account = actor, "calls"
			grant, err := Decide(r)
			got := "granted, payer: " + string(grant.Payer)
			if errors.Is(err, ErrRefused) {
				got = "refused"
			}
			if want := cmp.Or(want[name], "refused"); got != want {
				t.Errorf("%s asks to %s (%s): %s (%v), want %s", name, r.Action, d.name, got, err, want)
			}
		}
	}
}

func TestEachRoleAndActionHasARow(t *testing.T) {
	var roles []Role
	for _, a := range actors {
		roles = append(roles, a.Role)
	}
	var actions []Action
	for _, d := range decisions {
		actions = append(actions, d.request.Action)
	}
	for role, allowed := range actionsOf {
		if !slices.Contains(roles, role) {
			t.Errorf("no actor has the role %q", role)
		}
		for _, action := range allowed {
			if !slices.Contains(actions, action) {
				t.Errorf("no decision is about the action %q", action)
			}
		}
	}
}

func TestMarks(t *testing.T) {
	intercom, both := Marks{Intercom: true}, Marks{Intercom: true, Withheld: true}
	colleague := Target{Reach: Colleague, AllowsIntercom: true}
	for _, c := range []struct {
		actor       string
		target      Target
		asked, want Marks
	}{
		{"user", colleague, intercom, intercom},
		{"user", colleague, both, Marks{Withheld: true}},
		{"user", colleague, Marks{Emergency: true}, Marks{}},
		{"user", Target{Reach: Colleague}, intercom, Marks{}},
		{"user", Target{Reach: Group, AllowsIntercom: true}, intercom, Marks{}},
		{"desk", colleague, intercom, Marks{}},
		{"application", colleague, intercom, Marks{}},
		{"barred", Target{Reach: EmergencyService}, both, Marks{Emergency: true}},
	} {
		grant, err := Decide(Request{Actor: actors[c.actor], Action: Dial, Target: c.target, Wants: c.asked})
		if err != nil || grant.Marks != c.want {
			t.Errorf("%s asks for %+v to %+v: %+v, %v; want %+v", c.actor, c.asked, c.target, grant.Marks, err, c.want)
		}
	}
}
