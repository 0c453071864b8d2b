package tenants

import (
	"encoding/json"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/testenv"
)

// door is one way to ask for an action.
type door struct {
	name string
	// covers has the API operations and the verbs that the door uses.
	covers string
	// want has one scene.outcome for each role of the door's table.
	want string
	// try asks for the action. If that is granted, it checks who is heard.
	try func(*scene)
}

// A barred role's SIP user may not call outside numbers.
var doorTables = []struct {
	roles []string
	doors []door
}{
	{[]string{"user", "barred user"}, phoneDoors},
	{[]string{"application"}, verbDoors},
	{[]string{
		"operator", "reseller", "customer", "account", "readonly", "member", "receptionist", "barred receptionist", "phoneless receptionist",
	}, apiDoors},
}

// shortCases are those of the short run: one for each way in which a door hands its actor on.
var shortCases = []string{
	"dial a colleague's room by its id/user", "dial its own room by its id/user", "transfer a colleague's caller out/receptionist",
	"transfer a colleague's caller out/barred receptionist", "deflect a colleague's caller out/receptionist",
	"dial out from its own phone/barred receptionist", "add an outside party/barred receptionist", "answer a colleague's phone/receptionist",
}

func tryDoors(t *testing.T, open func(*testing.T) *world, wanted func(name string) bool) {
	for _, table := range doorTables {
		for _, d := range table.doors {
			outcomes := strings.Fields(d.want)
			if len(outcomes) != len(table.roles) {
				t.Fatalf("%s has %d outcomes for %d roles", d.name, len(outcomes), len(table.roles))
			}
			for i, role := range table.roles {
				if name := d.name + "/" + role; wanted(name) {
					t.Run(name, func(t *testing.T) {
						t.Parallel()
						testenv.Pace(t)
						s := newScene(open(t), role)
						d.try(s)
						if got := s.outcome(); got != outcomes[i] {
							t.Errorf("the outcome is %s, want %s", got, outcomes[i])
						}
					})
				}
			}
		}
	}
}

func TestEachRoleAtEachDoor(t *testing.T) {
	t.Parallel()
	n := start(t)
	checkDoorsAreComplete(newWorld(t, n))
	tryDoors(t, func(t *testing.T) *world { return newWorld(t, n) }, func(name string) bool {
		return testenv.LongRun() || slices.Contains(shortCases, name)
	})
}

// The requests go to one node, and the calls are at another.
func TestTheActorTravelsBetweenNodes(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	in := install(t, "a1", "a2", "a3")
	tryDoors(t, func(t *testing.T) *world {
		w := newWorld(t, in.node)
		w.sip = netip.MustParseAddrPort(in.nodes["a2"].SIP())
		return w
	}, func(name string) bool {
		return strings.HasSuffix(name, "receptionist") || strings.HasSuffix(name, "/account")
	})

	t.Run("the end of a conference cancels its call at another node", func(t *testing.T) {
		w := newWorld(t, in.node)
		w.sip = netip.MustParseAddrPort(in.nodes["a2"].SIP())
		s := newScene(w, "operator")
		callers, ritas, line := s.callTo(s.rita, s.account)
		s.send(s.token, "POST /accounts/"+s.account+"/calls", `{"to":{"number":%q},"join":%q}`, s.target.name, line.ID)
		ringing, err := s.target.line.Ringing(s.ctx)
		s.must(err)
		s.liveCall(func(c v1.LiveCall) bool {
			return c.ID == line.ID && c.ConferenceID != "" && c.ConferenceID != line.ConferenceID
		})
		s.hangUp(callers)
		s.hangUp(ritas)
		s.ended(ringing)
		if records := s.records(); slices.ContainsFunc(records, func(x v1.XDR) bool { return x.Cause == "no-answer" }) {
			t.Errorf("the call has rung until its timeout: %+v", records)
		}
	})
}

// checkDoorsAreComplete fails if an operation that changes calls, or a verb, has no door.
func checkDoorsAreComplete(w *world) {
	covered := slices.Clone(withoutDoor)
	for _, table := range doorTables {
		for _, d := range table.doors {
			covered = append(covered, strings.Fields(d.covers)...)
		}
	}
	var document struct {
		Paths map[string]map[string]struct {
			OperationID string
			Tags        []string
		}
	}
	_, text := w.ask("", "GET /openapi.json", "")
	w.must(json.Unmarshal([]byte(text), &document))
	needed := verb.Names()
	for path, methods := range document.Paths {
		for method, op := range methods {
			ofCalls := slices.Contains([]string{"Call control", "Calls", "Queues", "jambonz"}, op.Tags[0])
			if method != "get" && (ofCalls || strings.HasSuffix(path, "/calls") || strings.HasSuffix(path, "/streams")) {
				needed = append(needed, op.OperationID)
			}
		}
	}
	for _, name := range needed {
		if !slices.Contains(covered, name) {
			w.Errorf("%s has no door: add a row that says who may use it, and who pays", name)
		}
	}
	for _, name := range covered {
		if !slices.Contains(needed, name) {
			w.Errorf("a door covers %s, which is no verb and no operation on calls", name)
		}
	}
}

// withoutDoor are the operations and verbs that connect a call to nobody but its own application, and make no call.
var withoutDoor = strings.Fields(`
	jambonz-add-application jambonz-remove-application put-callback remove-callback take-calls release-calls
	alert answer config dtmf dub gather hangup leave listen pause play redirect say sip:request stream tag transcribe voicemail`)
