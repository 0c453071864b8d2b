package check

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/model"
)

// played is a run with one episode that went as the model says. A step takes a second, and one begins every 30 s.
func played(t *testing.T, text string, endpoints ...model.Endpoint) history.Run {
	u := &history.Users{Endpoints: map[string]model.Endpoint{},
		Prices: []history.Price{{Customer: "acme", Service: model.Incoming, PerMinute: 60, From: at(-9), To: at(-9)}}}
	for _, e := range endpoints {
		u.Endpoints[e.Name] = e
	}
	steps, err := model.ParseSteps(text)
	if err != nil {
		t.Fatal(err)
	}
	states, err := model.Replay(u.Endpoints, steps)
	if err != nil {
		t.Fatal(err)
	}
	e := history.Episode{Episode: model.Episode{Steps: steps}, Slots: map[string]string{"acme": "701"}, Ended: at(float64(30*len(steps) - 29))}
	for n, step := range steps {
		from, state := float64(30*n), states[n+1]
		e.Steps = append(e.Steps, history.Step{Step: step, From: at(from), To: at(from + 1)})
		for i, l := range state.Legs {
			if i == len(e.Legs) {
				e.Legs = append(e.Legs, history.Leg{Party: l.Party, Nodes: []string{u.Endpoints[l.Party].Node}, Voice: i + 1})
			}
			if l.Phase.Answered() && e.Legs[i].Answered.IsZero() {
				e.Legs[i].Answered = at(from)
			}
			must, _ := state.Hears(i)
			for _, sound := range must {
				voice := int(sound)
				if sound >= 0 {
					voice++
				}
				e.Legs[i].Hears = append(e.Legs[i].Hears, history.Span{Who: voice, From: at(from + 1), To: at(from + 30)})
			}
		}
	}
	u.Episodes = []history.Episode{e}
	return history.Run{Began: at(-10), Ended: at(400), Users: u,
		Sites: []history.Site{{Name: "a", Nodes: []string{"a-1", "a-2", "a-3"}}, {Name: "b", Nodes: []string{"b-1"}}}}
}

// incoming is the record of an outside call to ann, at a millionth a second.
func incoming(from, to int64) history.Charge {
	return history.Charge{Payer: "ann", Service: model.Incoming, Called: "100", PerMinute: 60, Record: history.Record{Cause: "hangup",
		Began: at(float64(from)), Ended: at(float64(to)), Lasted: time.Duration(to-from) * time.Second, Amount: to - from, Charged: to - from}}
}

// litFor is a lamp that is dark at first, and changes at each time.
func litFor(changes ...float64) []history.Show {
	shown := []history.Show{{At: at(-5), Light: model.Dark}}
	for i, s := range changes {
		shown = append(shown, history.Show{At: at(s), Light: []model.Light{model.Lit, model.Dark}[i%2]})
	}
	return shown
}

type usersChange func(*history.Run, *history.Episode)

func withFault(kind string, from, to float64, on ...string) usersChange {
	return func(r *history.Run, _ *history.Episode) {
		r.Faults = append(r.Faults, history.Fault{ID: len(r.Faults) + 1, Kind: kind, On: on, Text: kind + " " + strings.Join(on, " "),
			From: at(from), To: at(to)})
	}
}

func withCharges(all ...history.Charge) usersChange {
	return func(r *history.Run, _ *history.Episode) { r.Users.Charges = all }
}

// withGap takes a time out of what a leg has heard.
func withGap(leg int, from, to float64) usersChange {
	return func(_ *history.Run, e *history.Episode) {
		var kept []history.Span
		for _, h := range e.Legs[leg].Hears {
			for _, s := range (spans{{h.From, h.To}}).without(spans{{at(from), at(to)}}) {
				kept = append(kept, history.Span{Who: h.Who, From: s.from, To: s.to})
			}
		}
		e.Legs[leg].Hears = kept
	}
}

type usersCase struct {
	name    string
	changes []usersChange
	want    []string // the verdict and a part of each violation
}

func judgeUsers(t *testing.T, base func(*testing.T) history.Run, cases []usersCase) {
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			run := base(t)
			for _, change := range c.changes {
				change(&run, &run.Users.Episodes[0])
			}
			var got []string
			for _, v := range All(run, Budgets{}) {
				for _, b := range v.Broken {
					if slices.Contains([]string{Office, Drops, Audio, Lamps, Charges}, v.Name) {
						got = append(got, v.Name+": "+b.What)
					}
				}
			}
			for _, want := range c.want {
				verdict, part, _ := strings.Cut(want, ": ")
				if !slices.ContainsFunc(got, func(g string) bool { return strings.HasPrefix(g, verdict) && strings.Contains(g, part) }) {
					t.Errorf("no violation %q", want)
				}
			}
			if len(got) != len(c.want) || t.Failed() {
				t.Errorf("got %d violations, want %d:\n%s", len(got), len(c.want), strings.Join(got, "\n"))
			}
		})
	}
}

// officeRun has the call answered at 30, held at 60, parked at 90, retrieved at 120 and transferred at 150. The mailbox answers at 180,
// the caller hangs up at 210, and the owner, at site b, plays the message from 240 to 270.
func officeRun(t *testing.T) history.Run {
	r := played(t, "out dials ann, ann answers, ann holds, ann parks, bob retrieves, bob transfers to own, own lets it ring, "+
		"out hangs up, own plays the message, own hangs up",
		model.Endpoint{Name: "out", Node: "a-1"}, model.Endpoint{Name: "ann", Customer: "acme", Node: "a-2"},
		model.Endpoint{Name: "bob", Customer: "acme", Node: "a-3"}, model.Endpoint{Name: "own", Customer: "acme", Node: "b-1", Mailbox: true})
	r.Users.Episodes[0].Certain, r.Users.Charges = true, []history.Charge{incoming(30, 210)}
	r.Users.Lamps = []history.Lamp{
		{Phone: "bob", Kind: history.SlotLamp, Of: "701", Shown: litFor(90.5, 120.5), Until: at(320)},
		{Phone: "own", Kind: history.SlotLamp, Of: "701", Shown: litFor(90.5, 120.5), Until: at(320)},
		{Phone: "own", Kind: history.MessageLamp, Of: "own", Shown: litFor(211.5, 241), Until: at(320)},
	}
	return r
}

func TestStepsAndAudio(t *testing.T) {
	type changes = []usersChange
	failed := func(_ *history.Run, e *history.Episode) {
		e.Steps, e.Ended = e.Steps[:10], at(275)
		e.Steps[9].Failure = "BYE: 481"
	}
	hears := func(leg, voice int, from, to float64) usersChange {
		return func(_ *history.Run, e *history.Episode) {
			e.Legs[leg].Hears = append(e.Legs[leg].Hears, history.Span{Who: voice, From: at(from), To: at(to)})
		}
	}
	judgeUsers(t, officeRun, []usersCase{
		{"all is well", nil, nil},
		{"a failed step", changes{failed}, []string{"office: own hangs up. That failed: BYE: 481"}},
		{"a missing step", changes{func(_ *history.Run, e *history.Episode) { e.Steps = e.Steps[:9] }}, []string{"office: never taken"}},
		{"a slow step", changes{func(_ *history.Run, e *history.Episode) { e.Steps[4].To = at(126) }},
			[]string{"office: bob retrieves. That took 6.0 s"}},
		{"a gap in the music", changes{withGap(0, 100, 101)}, []string{"audio: out (a-1) did not hear the music for 1.0 s"}},
		{"a failover explains it", changes{withGap(0, 100, 102.5), withFault("kill", 100, 110, "a-1")}, nil},
		{"but not a long one", changes{withGap(0, 100, 104), withFault("kill", 100, 110, "a-1")}, []string{"audio: for 4.0 s"}},
		{"one-way audio", changes{withGap(1, 31, 60)}, []string{"audio: ann (a-2) did not hear out (a-1)"}},
		{"the held party is overheard", changes{hears(0, 2, 70, 72)}, []string{"audio: out (a-1) heard ann (a-2) of episode 1 for 2.0 s"}},
		{"a stranger is heard", changes{hears(1, 99, 40, 41)}, []string{"audio: heard a caller of a room"}},
	})
}

func TestATransferorThatHangsUpIsNotDropped(t *testing.T) {
	for reason, want := range map[string]bool{"hung up": false, "BYE": true} {
		r := officeRun(t)
		e := &r.Users.Episodes[0]
		e.Steps, e.Loss = e.Steps[:6], &history.CallLoss{At: at(151), Leg: 2, Reason: reason}
		e.Steps[5].Failure = "the call of bob has ended"
		if got := newWorld(r, Budgets{}).newDay().stories[0].dropped(); got != want {
			t.Errorf("%s: dropped: %v", reason, got)
		}
	}
}

func TestLamps(t *testing.T) {
	type changes = []usersChange
	const near, far, message = 0, 1, 2
	lamp := func(nth int, times ...float64) usersChange {
		return func(r *history.Run, _ *history.Episode) { r.Users.Lamps[nth].Shown = litFor(times...) }
	}
	cut := withFault("cut", 100, 160, "a")
	judgeUsers(t, officeRun, []usersCase{
		{"a lamp stays lit", changes{lamp(near, 90.5), cut}, []string{"lamps: at the phone of bob was lit"}},
		{"a lamp stays dark", changes{lamp(far)}, []string{"lamps: ann parks. The slot lamp of 701 at the phone of own was dark for 29.0 s"}},
		{"a late lamp", changes{lamp(near, 92.5, 120.5)}, []string{"lamps: was dark for 1.5 s"}},
		{"a lamp lights by itself", changes{lamp(near, 90.5, 120.5, 300, 300.1)}, []string{"lamps: was lit for 0.1 s"}},
		{"a failover holds a lamp up", changes{lamp(near, 90.5, 129), withFault("kill", 119, 140, "a-1")}, nil},
		{"but not for long", changes{lamp(near, 90.5, 132), withFault("kill", 119, 140, "a-1")}, []string{"lamps: was lit for 11.0 s"}},
		{"and it must not flicker", changes{lamp(near, 90.5, 101, 102, 120.5), withFault("kill", 100, 110, "a-1")},
			[]string{"lamps: was dark for 1.0 s"}},
		{"beyond a cut a lamp goes dark", changes{lamp(far, 90.5, 110), cut}, nil},
		{"not at the call's own site", changes{lamp(near, 90.5, 110), cut}, []string{"lamps: was dark for 10.0 s"}},
		{"and must not wait for the repair", changes{lamp(far, 90.5, 140), cut}, []string{"lamps: was lit for 19.0 s"}},
		{"it is lit again after the repair", changes{lamp(far, 90.5, 95), withFault("cut", 92, 100, "a")},
			[]string{"lamps: was dark for 25.0 s"}},
		{"a message waits for the repair", changes{lamp(message, 231, 241), withFault("cut", 200, 230, "a")}, nil},
		{"a message lamp stays lit", changes{lamp(message, 211.5)}, []string{"lamps: message lamp of own at the phone of own was lit"}},
		{"a lost subscription", changes{func(r *history.Run, _ *history.Episode) { r.Users.Lamps[near].Failure = "481" }},
			[]string{"lamps: has lost its subscription: 481"}},
	})
}

func TestCharges(t *testing.T) {
	type changes = []usersChange
	edited := func(edit func(*history.Charge)) usersChange {
		return func(r *history.Run, _ *history.Episode) { edit(&r.Users.Charges[0]) }
	}
	price := func(from float64) usersChange {
		return func(r *history.Run, _ *history.Episode) {
			r.Users.Prices = append(r.Users.Prices,
				history.Price{Customer: "acme", Service: model.Incoming, PerMinute: 120, From: at(from), To: at(from)})
		}
	}
	free := func(seconds int64) usersChange {
		return edited(func(c *history.Charge) {
			c.Lasted, c.Amount, c.Charged = c.Lasted-time.Duration(seconds)*time.Second, c.Amount-seconds, c.Charged-seconds
		})
	}
	down, silence := withFault("freeze", 35, 50, "a"), withGap(0, 35, 50)
	judgeUsers(t, officeRun, []usersCase{
		{"an outage is free", changes{down, silence, free(15)}, nil},
		{"more than the outage is free", changes{down, silence, free(25)}, []string{"charges: is charged for 2:35 min of 3:00 min"}},
		{"a fault that nobody hears is free", changes{down, free(15)}, []string{"charges: is charged for 2:45 min of 3:00 min"}},
		{"free without a fault", changes{free(15)}, []string{"charges: is charged for 2:45 min of 3:00 min"}},
		{"a free call", changes{withCharges()}, []string{"charges: has no record, although it lasted 3:00 min"}},
		{"charged twice", changes{withCharges(incoming(30, 210), incoming(30, 210))}, []string{"charges: has 2 records"}},
		{"charged until it was parked", changes{withCharges(incoming(30, 90))}, []string{"charges: ends 2:00 min before its call"}},
		{"charged after the hang-up", changes{withCharges(incoming(30, 220))}, []string{"charges: until 10.0 s after the call was over"}},
		{"charged for the ringing", changes{withCharges(incoming(0, 210))}, []string{"charges: no such bill", "charges: has no record"}},
		{"another payer", changes{edited(func(c *history.Charge) { c.Payer = "bob" })}, []string{"charges: bob pays", "charges: no record"}},
		{"not booked", changes{edited(func(c *history.Charge) { c.Charged = 0 })}, []string{"charges: the ledger took 0.000000"}},
		{"an outdated price", changes{price(-8)}, []string{"charges: should cost 0.000120"}},
		{"a price that came during the call", changes{price(100)}, nil},
	})
}

// The node of ann fails while she parks the call, and nothing tells her phone whether that has worked.
func TestChargeOfACallWhoseParkingIsInDoubt(t *testing.T) {
	for parked, want := range map[bool]int{true: 0, false: 1} {
		r := played(t, "out dials ann, ann answers, ann parks",
			model.Endpoint{Name: "out", Node: "a-1"}, model.Endpoint{Name: "ann", Customer: "acme", Node: "a-2"})
		e := &r.Users.Episodes[0]
		e.Steps[2].Failure, e.Ended = "no NOTIFY", at(90)
		withFault("kill", 60, 100, "a-2")(&r, e)
		withCharges(incoming(30, 90))(&r, e)
		if !parked {
			withGap(0, 60, 90)(&r, e)
		}
		if got := newWorld(r, Budgets{}).newDay().charges().Broken; len(got) != want {
			t.Errorf("parked: %t: %+v", parked, got)
		}
	}
}

// twoSites has a call from site b to ann at site a, from 30 to 60.
func twoSites(via string) func(*testing.T) history.Run {
	return func(t *testing.T) history.Run {
		r := played(t, "out dials ann, ann answers, out hangs up",
			model.Endpoint{Name: "out", Node: "b-1"}, model.Endpoint{Name: "ann", Customer: "acme", Node: "a-2", Via: via})
		r.Users.Charges = []history.Charge{incoming(30, 60)}
		r.Users.Lamps = []history.Lamp{{Phone: "ann", Kind: history.MessageLamp, Of: "ann", Shown: litFor(), Until: at(320)}}
		return r
	}
}

// The call fails over, and a cut silences one direction from then on.
func TestChargeOfACallThatSurvivesInOneDirection(t *testing.T) {
	for silent, want := range map[int]int{1: 0, 2: 1} {
		r := twoSites("")(t)
		e := &r.Users.Episodes[0]
		withFault("kill", 40, 45, "a-2")(&r, e)
		for leg := range silent {
			withGap(leg, 40, 90)(&r, e)
		}
		if got := newWorld(r, Budgets{}).newDay().charges().Broken; len(got) != want {
			t.Errorf("%d silent legs: %+v", silent, got)
		}
	}
}

func TestABillBeginsWhenTheAnswerHasArrived(t *testing.T) {
	type changes = []usersChange
	lateACK := func(_ *history.Run, e *history.Episode) { e.Legs[1].Acknowledged = at(34) }
	cut, late := withFault("cut", 29, 33, "a", "b"), []string{"charges: begins 4.0 s after the answer"}
	judgeUsers(t, twoSites(""), []usersCase{
		{"a cut has lost the 200", changes{lateACK, cut, withCharges(incoming(34, 60))}, nil},
		{"and no later", changes{lateACK, cut, withCharges(incoming(38, 60))}, late},
		{"the 200 has passed the cut", changes{cut, withCharges(incoming(34, 60))}, late},
		{"the node was slow", changes{lateACK, withCharges(incoming(34, 60))}, late},
	})
}

// lostAt40 silences the call of twoSites at 40. Its parties give up at 50, and it is charged until a time.
func lostAt40(charged int64) usersChange {
	return func(r *history.Run, e *history.Episode) {
		withGap(0, 40, 60)(r, e)
		withGap(1, 40, 60)(r, e)
		e.Steps, e.Loss, e.Ended = e.Steps[:2], &history.CallLoss{At: at(50), Leg: 1, Reason: "BYE"}, at(50)
		r.Users.Charges = []history.Charge{incoming(30, charged)}
	}
}

func TestACallEndsOnlyByTheTable(t *testing.T) {
	type changes = []usersChange
	dropped, silent := "drops: The call of ann (a-2", "audio: did not hear"
	judgeUsers(t, twoSites(""), []usersCase{
		{"all is well", nil, nil},
		{"a short cut is a gap", changes{withGap(0, 40, 50), withGap(1, 40, 50), withFault("cut", 40, 50, "a", "b")}, nil},
		{"and ends no call", changes{lostAt40(40), withFault("cut", 40, 60, "a", "b")}, []string{dropped}},
		{"a long one does", changes{lostAt40(40), withFault("cut", 40, 90, "a", "b")}, nil},
		{"which is not charged", changes{lostAt40(50), withFault("cut", 40, 90, "a", "b")}, []string{"charges: after the call was over"}},
		{"an open phone survives its node", changes{lostAt40(40), withFault("kill", 40, 90, "a-2")}, []string{dropped, silent}},
	})
	judgeUsers(t, twoSites("nat"), []usersCase{
		{"a NAT phone is lost with its node", changes{lostAt40(40), withFault("kill", 40, 90, "a-2")}, nil},
		{"but not with another", changes{lostAt40(40), withFault("kill", 40, 90, "a-1")}, []string{dropped, silent}},
		{"nor in a stall", changes{lostAt40(40), withFault("freeze", 40, 52, "a-2")}, []string{dropped}},
		{"nor with a service address", changes{lostAt40(40), withFault("kill", 40, 90, "a-2"),
			func(r *history.Run, _ *history.Episode) { r.ServiceAddresses = true }}, []string{dropped, silent}},
	})
	judgeUsers(t, twoSites("tls"), []usersCase{
		{"a TLS phone registers again", changes{lostAt40(40), withFault("kill", 40, 90, "a-2")}, []string{dropped, silent}},
	})
}

func TestTotalsCountWhatTheManualGivesUpToo(t *testing.T) {
	run := twoSites("")(t)
	lostAt40(50)(&run, &run.Users.Episodes[0])
	withFault("cut", 40, 90, "a", "b")(&run, nil)
	got := Total(run, Budgets{})
	if got.Calls != 1 || got.Failed != 0 || got.PerMillion(got.Dropped) != 1e6 || got.Billed != 20*time.Second ||
		got.BilledWrongly < 5*time.Second || got.BilledWrongly > 10*time.Second {
		t.Errorf("%+v", got)
	}
	if all := Setbacks(run, Budgets{}); len(all) != 1 || !all[0].Dropped || !all[0].Excused || !strings.HasPrefix(all[0].What, "Episode 1") {
		t.Errorf("%+v", all)
	}
}

func TestRingingCallsSurviveABriefStall(t *testing.T) {
	type changes = []usersChange
	ringing := func(t *testing.T) history.Run {
		r := played(t, "bob dials ann, ann answers", model.Endpoint{Name: "ann", Customer: "acme", Node: "a-2"},
			model.Endpoint{Name: "bob", Customer: "acme", Node: "a-3"})
		e := &r.Users.Episodes[0]
		e.Steps[1].Failure, e.Loss = "the call of bob has ended", &history.CallLoss{At: at(31), Reason: "INVITE: 480"}
		e.Legs[0].Hears, e.Legs[1].Hears = nil, nil
		return r
	}
	judgeUsers(t, ringing, []usersCase{
		{"a brief stall", changes{withFault("freeze", 29, 33, "a-2")}, []string{"office: ann answers. That failed"}},
		{"a long one", changes{withFault("freeze", 25, 33, "a-2")}, nil},
		{"a crash", changes{withFault("kill", 29, 33, "a-2")}, nil},
	})
}

func TestABriefStallLosesNoHangUp(t *testing.T) {
	type changes = []usersChange
	stuck := func(_ *history.Run, e *history.Episode) {
		e.Steps[2].Failure = "the call of ann is up, and should be ended"
	}
	judgeUsers(t, twoSites(""), []usersCase{
		{"a brief stall", changes{stuck, withFault("freeze", 60, 62, "a-2")}, []string{"office: out hangs up. That failed"}},
		{"a long one", changes{stuck, withFault("freeze", 60, 80, "a-2")}, nil},
	})
}

func TestALampMayShowALossBeforeThePhoneDoes(t *testing.T) {
	darkAt := func(second float64) func(*testing.T) history.Run {
		return func(t *testing.T) history.Run {
			r := twoSites("nat")(t)
			lostAt40(40)(&r, &r.Users.Episodes[0])
			r.Users.Episodes[0].Certain = true
			r.Users.Lamps = []history.Lamp{{Phone: "ann", Kind: history.BusyLamp, Of: "ann", Until: at(60), Shown: []history.Show{
				{At: at(-5), Light: model.Dark}, {At: at(0.5), Light: model.Blinking}, {At: at(30.5), Light: model.Lit},
				{At: at(second), Light: model.Dark}}}}
			return r
		}
	}
	for second, want := range map[float64]int{49.99: 0, 45: 1} { // the phone gets its BYE at 50
		if got := newWorld(darkAt(second)(t), Budgets{}).newDay().lamps().Broken; len(got) != want {
			t.Errorf("dark at %v: %+v", second, got)
		}
	}
}
