package setup

import (
	"fmt"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// requirement is a condition of a step, with the texts for when it is not met.
type requirement struct {
	met                           bool
	missing, problem, do, command string
}

type step struct {
	id, title string
	optional  bool
	needs     []requirement // in the order in which they are set up
}

func steps(have store.Inventory, web Web) []step {
	testCall, testCommand := "Dial an access number and enter a room's code, or have a room call you.", "conclave rooms call ROOM NUMBER"
	if !have.Number {
		testCall, testCommand = "Set up browser access, and join a room in your browser.", "conclave rooms link ROOM"
	}
	list := []step{
		{"trunk", "Trunk", true, []requirement{
			{have.Carrier, "carrier", "Outbound calls have no carrier.", "Add the SIP trunk of your carrier.",
				"conclave carriers set NAME ADDRESS"},
			{have.Route, "route", "No route leads to an enabled carrier.", "Add a route to a carrier, and enable that carrier.",
				"conclave routes add CARRIER"},
		}},
		{"call-rule", "Call rule", false, []requirement{
			{admitsCalls(have.Rules), "call-rule", "All incoming calls are refused.",
				"Add a rule that trusts your carrier's gateways, or asks phones for a password.",
				"conclave rules add trust --position 10 --source NETWORK"},
		}},
		{"number", "Access number", true, []requirement{
			{have.Number, "number", "Callers have no number to dial.",
				"Add a number that your carrier delivers to you. Meetings in browsers need none.",
				"conclave numbers add NUMBER"},
		}},
		{"tariff", "Tariff", false, []requirement{
			{have.Tariff, "tariff", "Calls cannot be charged.", "Add a tariff, which holds your prices.",
				"conclave tariffs add NAME --currency EUR"},
			{have.Rate, "rate", "No tariff has a price, so calls are refused.", "Add a rate or import a price list. A price may be zero.",
				"conclave tariffs set-rate TARIFF PRICE"},
		}},
		{"customer", "Customer", false, []requirement{
			{have.Customer, "customer", "There are no customers.", "Add your first customer.", "conclave customers add NAME"},
			{have.Account, "account", "No customer has an account to pay for calls.", "Add an account with a balance or a credit limit.",
				"conclave accounts add NAME --customer CUSTOMER --tariff TARIFF --balance AMOUNT"},
		}},
		{"room", "Room", true, []requirement{
			{have.Room, "room", "There are no conference rooms.", "Create a room, which gets its own access codes.",
				"conclave rooms add NAME --account ACCOUNT"},
			{have.ConferencingRate, "conferencing-rate", "No tariff has a rate for conferencing, so callers cannot enter a room.",
				"Add a rate for the service conferencing. Its price may be zero.", "conclave tariffs set-rate TARIFF PRICE"},
		}},
		{"test-call", "Test call", false, []requirement{
			{have.Call, "call", "No call has been connected yet.",
				testCall, testCommand},
		}},
		{"browsers", "Browser access", true, web.requirements(have.Rules)},
	}
	if have.SIPUser {
		list = append(list, step{"phones", "Phone access", true, []requirement{
			{slices.ContainsFunc(have.Rules, challengesPhones), "phone-rule", "There are SIP users, but no rule asks phones for a password.",
				"Add such a rule for the phones' networks, or they cannot register.", "conclave rules add digest --position 100"},
		}}, step{"emergency", "Emergency calls", true, []requirement{
			{have.EmergencyRoute, "emergency-route", "There are SIP users, but their phones cannot make emergency calls.",
				"Agree on emergency calls with a carrier, and add a route for them.", "conclave routes add CARRIER --kind emergency"},
		}})
	}
	if have.Anonymous != "" {
		list = append(list, step{"caller-id", "Caller ID", true, []requirement{
			{false, "caller-id", fmt.Sprintf("The outside calls of some users are anonymous, such as those of %q.", have.Anonymous),
				"Many carriers refuse such calls. Give each user or its account a caller ID.", "conclave accounts edit ACCOUNT --calls-from NUMBER"},
		}})
	}
	if without := have.Unlocated; have.SIPUser && have.EmergencyRoute {
		list = append(list, step{"locations", "Locations of phones", true, []requirement{
			{without.User == "", "location",
				fmt.Sprintf("Some phones have no location for emergency calls, such as those of %q at %q.", without.User, without.Customer),
				"Add a location in that customer's office settings.",
				"conclave emergency set-location CUSTOMER NAME --default --country COUNTRY --city CITY --street STREET"},
		}}, step{"callback-numbers", "Emergency callback numbers", true, []requirement{
			{have.WithoutNumber == "", "callback-number",
				fmt.Sprintf("The customer %q has phones but no number, so an emergency service may be unable to call back.", have.WithoutNumber),
				"Add an access number for that customer.", "conclave numbers add NUMBER --forward sip:USER@REALM --account ACCOUNT"},
		}})
	}
	if have.Unprotected {
		list = append(list, step{"protection", "Protection period", true, []requirement{
			{false, "protection", "Customers can erase the numbers in usage records and traces right after a call.",
				"Once all nodes are upgraded, set how long you need them for disputes and tracebacks.",
				"conclave retention set --protection 90"},
		}})
	}
	return list
}

// Checklist returns the state of each step. A skipped step that has been done since is done.
func Checklist(have store.Inventory, web Web) v1.Setup {
	list := v1.Setup{Complete: true}
	for _, s := range steps(have, web) {
		v := v1.SetupStep{ID: s.id, Title: s.title, Optional: s.optional, State: v1.StepDone}
		if i := slices.IndexFunc(s.needs, func(r requirement) bool { return !r.met }); i >= 0 {
			r := s.needs[i]
			v.State, v.Missing, v.Problem, v.Do, v.Command = v1.StepOpen, r.missing, r.problem, r.do, r.command
			if s.optional && slices.Contains(have.Skipped, s.id) {
				v.State = v1.StepSkipped
			}
		}
		list.Complete = list.Complete && v.State != v1.StepOpen
		list.Steps = append(list.Steps, v)
	}
	return list
}

// CheckOptional returns store.ErrInvalid unless a step can be skipped.
func CheckOptional(id string) error {
	var optional []string
	for _, s := range steps(store.Inventory{SIPUser: true, EmergencyRoute: true, Unprotected: true, Anonymous: "any"}, Web{}) {
		if s.optional {
			optional = append(optional, s.id)
		}
	}
	if !slices.Contains(optional, id) {
		return fmt.Errorf("%w step %q: only these can be skipped: %s", store.ErrInvalid, id, strings.Join(optional, ", "))
	}
	return nil
}

// admitsCalls reports whether a rule admits calls before one refuses them all.
func admitsCalls(rules []store.CallRule) bool {
	for _, r := range rules {
		if r.Action != store.RuleRefuse {
			return true
		}
		if !r.Source.IsValid() && r.Transport == "" && strings.Trim(r.Called, "*") == "" {
			return false
		}
	}
	return false
}

func challengesPhones(r store.CallRule) bool {
	return r.Action == store.RuleDigest && r.Transport != "ws" && r.Transport != "wss"
}
