package check

import (
	"slices"
	"testing"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/model"
)

// distantGateway moves the outside party of officeRun to site b. Its leg stays at site a.
func distantGateway(r *history.Run, _ *history.Episode) {
	r.Users.Endpoints["out"] = model.Endpoint{Name: "out", Node: "b-1"}
}

func TestASlotIsAtTheSiteOfItsParkedLeg(t *testing.T) {
	type changes = []usersChange
	dark := func(nth int) usersChange {
		return func(r *history.Run, _ *history.Episode) { r.Users.Lamps[nth].Shown = litFor(90.5, 110) }
	}
	cut := withFault("cut", 100, 125, "a", "b")
	judgeUsers(t, officeRun, []usersCase{
		{"dark at the gateway's site", changes{distantGateway, cut, dark(1)}, nil},
		{"dark at the leg's site", changes{distantGateway, cut, dark(0)}, []string{"lamps: at the phone of bob was dark"}},
		{"dark without a cut", changes{distantGateway, dark(1)}, []string{"lamps: at the phone of own was dark"}},
	})
}

func TestACutSilencesAGatewayThatIsParkedBeyondIt(t *testing.T) {
	type changes = []usersChange
	cut, silent := withFault("cut", 95, 105, "a", "b"), []string{"audio: did not hear the music"}
	judgeUsers(t, officeRun, []usersCase{
		{"during the cut", changes{distantGateway, cut, withGap(0, 95, 105)}, nil},
		{"but not after it", changes{distantGateway, cut, withGap(0, 95, 119)}, silent},
		{"nor at its own site", changes{cut, withGap(0, 95, 105)}, silent},
	})
}

func TestAResponseInACutReachesTheCallerAfterTheRepair(t *testing.T) {
	type changes = []usersChange
	// ann responds at 30, and the parties give up at 45.
	unheard := func(verb string) func(*testing.T) history.Run {
		return func(t *testing.T) history.Run {
			r := played(t, "bob dials ann, ann "+verb, model.Endpoint{Name: "ann", Customer: "acme", Node: "a-2"},
				model.Endpoint{Name: "bob", Customer: "acme", Node: "b-1"})
			e := &r.Users.Episodes[0]
			e.Steps[1].Failure, e.Steps[1].To, e.Ended = "the call of bob is dialling", at(45), at(45)
			e.Legs[0].Hears, e.Legs[1].Hears, e.Legs[1].Acknowledged = nil, nil, at(30)
			return r
		}
	}
	cutUntil := func(s float64) usersChange { return withFault("cut", 29, s, "a", "b") }
	failed := []string{"office: That failed"}
	for _, verb := range []string{"answers", "declines"} {
		judgeUsers(t, unheard(verb), []usersCase{
			{verb + " and the cut lasts", changes{cutUntil(50)}, nil},
			{verb + " and the cut is long over", changes{cutUntil(32)}, failed},
			{verb + " and its node crashes", changes{cutUntil(32), withFault("kill", 31, 60, "a-2")}, nil},
		})
	}
	bye := func(s float64) usersChange {
		return func(_ *history.Run, e *history.Episode) { e.Loss = &history.CallLoss{At: at(s), Leg: 1, Reason: "BYE"} }
	}
	judgeUsers(t, unheard("answers"), []usersCase{
		{"a BYE in a short cut", changes{cutUntil(50), bye(40)}, failed},
		{"a BYE in a long cut", changes{cutUntil(90), bye(40)}, nil},
		{"the answer has crossed a CANCEL", changes{cutUntil(50), bye(30.1)}, nil},
	})
}

func TestARecordMayOutlastItsCallOnlyByAFreeOutage(t *testing.T) {
	type changes = []usersChange
	free := incoming(30, 60)
	free.Ended = at(100)
	cut, over := withFault("cut", 60, 100, "a", "b"), []string{"charges: after the call was over"}
	judgeUsers(t, twoSites(""), []usersCase{
		{"the wait is free", changes{cut, withCharges(free)}, nil},
		{"the wait is charged", changes{cut, withCharges(incoming(30, 100))}, over},
		{"nothing was broken", changes{withCharges(free)}, over},
	})
}

func TestAMobileIsPaidUntilAnotherAnswerHasCrossedACut(t *testing.T) {
	for cut, want := range map[bool]float64{true: 80, false: 60} {
		r := played(t, "out dials ann, cell answers, ann answers", model.Endpoint{Name: "out", Node: "a-1"},
			model.Endpoint{Name: "cell", Node: "a-1"}, model.Endpoint{Name: "ann", Customer: "acme", Node: "b-1", Mobile: "cell"})
		r.Users.Episodes[0].Steps[2].To = at(75)
		if cut {
			withFault("cut", 59, 75, "a", "b")(&r, nil)
		}
		s := newWorld(r, Defaults()).newDay().stories[0]
		i := slices.IndexFunc(s.states[3].Bills, func(b model.Bill) bool { return b.Service == model.Outgoing })
		if got := s.bill(i).ends.to; !got.Equal(at(want)) {
			t.Errorf("with a cut %v, the bill may last until %v", cut, got)
		}
	}
}

func TestFlapDampingDelaysOnlyTheMergeOfARoom(t *testing.T) {
	type changes = []usersChange
	run := func(steps, node string) func(*testing.T) history.Run {
		return func(t *testing.T) history.Run {
			return played(t, steps+", bob hangs up", model.Endpoint{Name: "ann", Customer: "acme", Node: "a-2"},
				model.Endpoint{Name: "bob", Customer: "acme", Node: node})
		}
	}
	const room, call = "ann joins the room of ann, bob joins the room of ann", "bob dials ann, ann answers"
	flap := withFault("flap", -9, 11, "a", "b")
	for name, c := range map[string]struct {
		run    func(*testing.T) history.Run
		before changes
		broken bool
	}{
		"after a flap":          {run(room, "b-1"), changes{flap}, false},
		"after no other fault":  {run(room, "b-1"), nil, true},
		"after one earlier cut": {run(room, "b-1"), changes{withFault("cut", 5, 10, "a", "b")}, true},
		"long after a flap":     {run(room, "b-1"), changes{withFault("flap", -320, -300, "a", "b")}, true},
		"within a site":         {run(room, "a-1"), changes{flap}, true},
		"in a two-party call":   {run(call, "b-1"), changes{flap}, true},
	} {
		r := c.run(t)
		for _, change := range append(c.before, withFault("cut", 35, 38, "a", "b"), withGap(1, 35, 55)) {
			change(&r, &r.Users.Episodes[0])
		}
		if got := newWorld(r, Defaults()).newDay().audio().Broken; (len(got) > 0) != c.broken {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

// The INVITE to a mobile beyond a cut arrives after the node has given it up, so its CANCEL follows at once.
func TestACutExplainsThatAMobileStopsRinging(t *testing.T) {
	for _, cut := range []bool{true, false} {
		r := played(t, "bob dials ann", model.Endpoint{Name: "bob", Customer: "acme", Node: "b-1"},
			model.Endpoint{Name: "cell", Node: "a-1"}, model.Endpoint{Name: "ann", Customer: "acme", Node: "b-1", Mobile: "cell"})
		e := &r.Users.Episodes[0]
		e.Legs[2].Nodes, e.Loss = []string{"b-1"}, &history.CallLoss{At: at(1), Leg: 2, Reason: "CANCEL"}
		if cut {
			withFault("cut", -20, 0.5, "a", "b")(&r, nil)
		}
		if got := newWorld(r, Budgets{}).newDay().steps().Broken; len(got) == 0 != cut {
			t.Errorf("with a cut: %t: %+v", cut, got)
		}
	}
}
