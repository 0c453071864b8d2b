package check

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

var noon = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// at is a time of the run, in seconds.
func at(s float64) time.Time { return noon.Add(time.Duration(s * float64(time.Second))) }

// The callers of the healthy run: three in a room whose home is a, of which one only
// listens, two more at b, and two in a room of b.
const (
	ann = iota + 1
	bob
	lis
	cid
	dan
	eve
	fay
)

// healthy returns a run without violations. After 20 s the room's home a is partitioned from b, whose callers continue in a local
// conference; after 70 s the focus is killed.
func healthy() history.Run {
	r := history.Run{Scenario: "test", Began: at(0), Ended: at(130), Looked: 20,
		Sites: []history.Site{{Name: "a", Nodes: []string{"a-1", "a-2", "a-3"}}, {Name: "b", Nodes: []string{"b-1", "b-2", "b-3"}}},
		Faults: []history.Fault{
			{ID: 1, Kind: "cut", On: []string{"a", "b"}, Text: "cut a b", From: at(20), To: at(50)},
			{ID: 2, Kind: "kill", On: []string{"a-1"}, Text: "kill focus of red", From: at(70), To: at(90)},
		},
		Tenures: []history.Tenure{
			{ID: "k1", Room: "111111", Kind: "main", Site: "a", Node: "a-1", Epoch: 5, From: at(2), To: at(71.5)},
			{ID: "k2", Room: "111111", Kind: "main", Site: "a", Node: "a-2", Epoch: 9, From: at(71.5), To: at(100)},
			{ID: "l1", Room: "111111", Kind: "local", Site: "b", Node: "b-1", Epoch: 4, From: at(23), To: at(100)},
			{ID: "m1", Room: "222222", Kind: "main", Site: "b", Node: "b-2", Epoch: 5, From: at(2), To: at(100)},
		},
		Locates: []history.Locate{
			{Client: 1, Site: "a", Room: "111111", Asked: at(10), Told: at(10.1), Node: "a-1", Epoch: 5},
			{Client: 2, Site: "b", Room: "111111", Asked: at(11), Told: at(11.1), Node: "a-1", Epoch: 5},
			{Client: 2, Site: "b", Room: "111111", Asked: at(30), Told: at(31), Node: "b-1", Epoch: 4},
			{Client: 1, Site: "a", Room: "111111", Asked: at(80), Told: at(80.1), Node: "a-2", Epoch: 9},
		},
		Books: history.Books{
			Rooms:    []history.Room{{Name: "red", Codes: []string{"111111", "999999"}, Home: "a"}, {Name: "blue", Codes: []string{"222222"}, Home: "b"}},
			Accounts: []history.Account{{Name: "lab", Balance: 9e6, Ledger: 9e6}},
		}}
	for _, c := range []struct {
		id   int
		node string
		code string
		role history.Role
	}{{ann, "a-2", "999999", history.Moderator}, {bob, "a-3", "111111", history.Speaker}, {lis, "a-2", "111111", history.Listener},
		{cid, "b-1", "111111", history.Speaker}, {dan, "b-2", "111111", history.Speaker},
		{eve, "b-1", "222222", history.Speaker}, {fay, "b-2", "222222", history.Speaker}} {
		call := history.Call{ID: c.id, From: fmt.Sprint(100 + c.id), SIPCallID: fmt.Sprint("id", c.id), Site: c.node[:1], Node: c.node, Room: c.code,
			Role: c.role, Dialed: at(0), Answered: at(0.1), Joined: at(3), Ended: at(100), End: "hung up", Status: 200}
		stay := history.Stay{ID: fmt.Sprint("s", c.id), SIPCallID: call.SIPCallID, From: call.From, Room: "111111", Node: c.node, Joined: at(2), Left: at(100.1),
			Record: &history.Record{Began: at(2), Ended: at(100.1), Amount: 10, Charged: 10, Entries: 1}}
		switch {
		case c.code == "222222":
			stay.Seats = []history.Seat{{Conference: "m1", From: at(2), To: at(100)}}
		case call.Site == "a":
			stay.Seats = []history.Seat{{Conference: "k1", From: at(2)}, {Conference: "k2", From: at(71.8), To: at(100)}}
		default:
			stay.Seats = []history.Seat{{Conference: "k1", From: at(2)}, {Conference: "l1", From: at(23.5), To: at(100)}}
		}
		r.Calls, r.Stays = append(r.Calls, call), append(r.Stays, stay)
	}
	all := []int{ann, bob, lis, cid, dan}
	hear(&r, all, all, 3, 20)
	hear(&r, []int{cid, dan}, []int{cid, dan}, 20, 100)
	hear(&r, all[:3], all[:3], 20, 100)
	hear(&r, []int{eve, fay}, []int{eve, fay}, 3, 100)
	return r
}

// hear makes each caller of the first list hear those of the second, except listen-only ones.
func hear(r *history.Run, who, whom []int, from, to float64) {
	for _, a := range who {
		for _, b := range whom {
			if a != b && b != lis {
				c := &r.Calls[a-1]
				c.Hears = append(c.Hears, history.Span{Who: b, From: at(from), To: at(to)})
			}
		}
	}
}

// deafen removes a period in which one caller heard another.
func deafen(r *history.Run, who, whom int, from, to float64) {
	c := &r.Calls[who-1]
	var left []history.Span
	for _, h := range c.Hears {
		if h.Who != whom {
			left = append(left, h)
			continue
		}
		for _, s := range (spans{{h.From, h.To}}).without(spans{{at(from), at(to)}}) {
			left = append(left, history.Span{Who: whom, From: s.from, To: s.to})
		}
	}
	c.Hears = left
}

func TestHealthyRunKeepsAllPromises(t *testing.T) {
	for _, v := range All(healthy(), Budgets{}) {
		for _, b := range v.Broken {
			t.Errorf("%s: %s", v.Name, b.What)
		}
		if v.Checked == 0 {
			t.Errorf("%s has looked at nothing", v.Name)
		}
	}
}

// Each fault injected into the healthy history fails one check, which names the problem and the callers.
func TestPlantedFaultsAreFound(t *testing.T) {
	for _, c := range []struct {
		name  string
		red   string
		plant func(r *history.Run)
		says  []string
	}{
		{"two foci with one epoch", Focus, func(r *history.Run) { r.Tenures[1].Epoch = 5 },
			[]string{"Room red had two foci with epoch 5 at site a: a-1 from 12:00:02.0 and a-2 from 12:01:11.5"}},
		{"two main conferences", Main, func(r *history.Run) {
			r.Tenures = append(r.Tenures, history.Tenure{ID: "k3", Room: "222222", Kind: "main", Site: "b", Node: "b-3", Epoch: 7, From: at(40), To: at(60)})
		}, []string{"Room blue had two main conferences for 20.0 s", "b-2 (epoch 5) and at b-3 (epoch 7)"}},
		{"a local conference without need", Local, func(r *history.Run) { r.Tenures[2].From = at(10) },
			[]string{"Room red got a local conference at b (b-1, epoch 4) at 12:00:10.0", "its home site a was there"}},
		{"a local conference is merged into the main one", Local, func(r *history.Run) {
			r.Tenures[2].To, r.Tenures[2].End = at(95), "moved"
			for _, id := range []int{cid, dan} {
				r.Stays[id-1].Seats[1].To = at(95)
				r.Stays[id-1].Seats = append(r.Stays[id-1].Seats, history.Seat{Conference: "k2", From: at(95), To: at(100)})
			}
			hear(r, []int{cid, dan}, []int{ann, bob}, 95, 100)
			hear(r, []int{ann, bob, lis}, []int{cid, dan}, 95, 100)
		}, []string{"was in the local conference at b-1, and was taken into the main one at a-2 at 12:01:35.0"}},
		{"an epoch that is opened again", Focus, func(r *history.Run) {
			r.Tenures = append(r.Tenures, history.Tenure{ID: "k4", Room: "222222", Kind: "main", Site: "b", Node: "b-2", Epoch: 5, From: at(101), To: at(102)})
		}, []string{"Room blue had its epoch 5 at b-2 opened twice: at 12:00:02.0, and at 12:01:41.0 again"}},
		{"an older epoch comes back", Main, func(r *history.Run) {
			r.Tenures = append(r.Tenures, history.Tenure{ID: "k4", Room: "222222", Kind: "main", Site: "b", Node: "b-3", Epoch: 3, From: at(101), To: at(102)})
		}, []string{"Room blue got a main conference of an older epoch: epoch 3 at b-3 at 12:01:41.0, after epoch 5 at b-2"}},
		{"a healed site is not used", Home, func(r *history.Run) { addCaller(r, "b-3", 90, 100, "l1", cid, dan) },
			[]string{"call 8 (108 at b-3) got into the local conference at b-1 at 12:01:32.5, though its home site a was there"}},
		{"a healed site is trusted at once", Home, func(r *history.Run) {
			id := addCaller(r, "b-3", 50.1, 60, "k1", ann, bob)
			r.Stays[id-1].Seats[0].From = at(51.2)
			hear(r, []int{lis}, []int{lis, 8}, 53, 60)
		}, []string{"call 8 (108 at b-3) was sent to a-1 at 12:00:51.2, which had been back for 1.2 s only"}},
		{"a stale answer", Answers, func(r *history.Run) {
			r.Locates = append(r.Locates, history.Locate{Client: 3, Site: "a", Room: "111111", Asked: at(81), Told: at(81.1), Node: "a-1", Epoch: 5})
		}, []string{"Site a, queried at 12:01:21.0 for the focus of room red, said a-1, epoch 5. But at 12:01:20.1 site a had already said a-2, epoch 9"}},
		{"a lost call", Calls, func(r *history.Run) {
			r.Calls[bob-1].End, r.Calls[bob-1].Ended, r.Calls[bob-1].Reason = "released", at(60), "lost"
			r.Stays[bob-1].Record.Ended = at(60)
			deafen(r, ann, bob, 60, 100)
			deafen(r, lis, bob, 60, 100)
		}, []string{"Room red: call 2 (102 at a-3) was ended by the node at 12:01:00.0 (lost)"}},
		{"callers without their moderator are not let go", Calls, func(r *history.Run) { r.Rooms[0].Grace = 20 * time.Second },
			[]string{"was in its conference without a moderator for 1:16 min, from 12:00:23.5 on; 25.3 s are promised"}},
		{"a caller gets no seat, where nobody could miss it", Calls, func(r *history.Run) {
			r.Books.Rooms = append(r.Books.Rooms, history.Room{Name: "green", Codes: []string{"333333"}, Home: "b"})
			id := addCaller(r, "b-3", 80, 99, "")
			r.Calls[id-1].Room, r.Stays = "333333", r.Stays[:id-1]
		}, []string{"Room green: call 8 (108 at b-3) was answered, and for 19.0 s was in no conference"}},
		{"a silent call", Silence, func(r *history.Run) {
			r.Calls[bob-1].Silent = append(r.Calls[bob-1].Silent, history.Span{From: at(60), To: at(65)})
			deafen(r, bob, ann, 60, 65)
		}, []string{"Room red: call 2 (102 at a-3) got no audio at all for 5.0 s, from 12:01:00.0 to 12:01:05.0. 0.3 s are promised, for nothing was broken there."}},
		{"a one-way call", OneWay, func(r *history.Run) { deafen(r, cid, dan, 60, 68) },
			[]string{"Room red: call 4 (104 at b-1) did not hear call 5 (105 at b-2), who heard it, for 8.0 s, from 12:01:00.0 to 12:01:08.0"}},
		{"callers come back too late", Gaps, func(r *history.Run) {
			for _, c := range [][2]int{{ann, bob}, {bob, ann}, {lis, ann}, {lis, bob}} {
				deafen(r, c[0], c[1], 70, 79)
			}
		}, []string{"call 1 (101 at a-2) did not hear call 2 (102 at a-3) for 9.0 s", "0.3 s are promised, for nothing was broken there. The same happened to 2 other callers"}},
		{"a listener is heard", Privacy, func(r *history.Run) {
			r.Calls[ann-1].Hears = append(r.Calls[ann-1].Hears, history.Span{Who: lis, From: at(72), To: at(72.5)})
		}, []string{"Room red: call 1 (101 at a-2) heard call 3 (103 at a-2), who may only listen, for 0.5 s from 12:01:12.0 on"}},
		{"who has muted itself is heard again", Privacy, func(r *history.Run) { r.Calls[bob-1].Muted = at(70.5) },
			[]string{"heard call 2 (102 at a-3), who had muted itself, for 29.5 s from 12:01:10.5 on"}},
		{"who holds its call is heard", Privacy, func(r *history.Run) { r.Calls[bob-1].Pauses = []history.Pause{{Hold: true, From: at(70), To: at(75)}} },
			[]string{"heard call 2 (102 at a-3), who had muted itself or held its call for a while,"}},
		{"who has unmuted itself is not heard", OneWay, func(r *history.Run) {
			r.Calls[eve-1].Pauses = []history.Pause{{From: at(65), To: at(70)}}
			deafen(r, fay, eve, 65, 100)
		}, []string{"call 7 (107 at b-2) did not hear call 6"}},
		{"who talks in private is heard", Privacy, func(r *history.Run) {
			r.Calls[ann-1].Private, r.Calls[bob-1].Private = history.Private{With: bob, From: at(70.5)}, history.Private{With: ann, From: at(70.5)}
		}, []string{"Room red: call 3 (103 at a-2) heard call ", ", who talked to another one in private, for 29.5 s"}},
		{"callers who are to be together are not", Home, func(r *history.Run) { r.Rooms[0].Bridge = true },
			[]string{"was still in a local conference", "and was to return to the main one"}},
		{"another room is heard", Privacy, func(r *history.Run) {
			r.Calls[ann-1].Hears = append(r.Calls[ann-1].Hears, history.Span{Who: eve, From: at(40), To: at(41)})
		}, []string{"heard call 6 (106 at b-1), who was in room blue, for 1.0 s"}},
		{"an echo", Privacy, func(r *history.Run) {
			r.Calls[ann-1].Hears = append(r.Calls[ann-1].Hears, history.Span{Who: ann, From: at(40), To: at(41)})
		}, []string{"Room red: call 1 (101 at a-2) heard itself"}},
		{"no record", Records, func(r *history.Run) { r.Stays[eve-1].Record = nil },
			[]string{"Room blue: call 6 (106 at b-1) hung up at 12:01:40.0 and has no record"}},
		{"a stay that nobody knows", Records, func(r *history.Run) { r.Stays = r.Stays[:fay-1] },
			[]string{"call 7", "the database knows of no stay"}},
		{"a record that is too short", Records, func(r *history.Run) { r.Stays[eve-1].Record.Ended = at(60) },
			[]string{"call 6", "is charged until 12:01:00.0, though it stayed until 12:01:40.0"}},
		{"a stay that is charged by a clock that was set", Records, func(r *history.Run) {
			r.Faults = append(r.Faults, history.Fault{ID: 3, Kind: "clock", On: []string{"b-1"}, Text: "clock b-1, ahead 1m", From: at(50), To: at(110)})
			for i := range r.Stays {
				r.Stays[i].Record.Lasted = 98 * time.Second
			}
			r.Stays[eve-1].Record.Lasted += time.Minute
		}, []string{"call 6 (106 at b-1) is charged from 11:59:02.0 on, 58.1 s before its call was answered"}},
		{"two records for one time", Records, func(r *history.Run) {
			again := r.Stays[eve-1]
			again.ID = "again"
			r.Stays = append(r.Stays, again)
		}, []string{"has two records for the same 1:38 min"}},
		{"a ledger that does not add up", Money, func(r *history.Run) { r.Accounts[0].Ledger-- },
			[]string{"Account lab has a balance of 9.000000, but its ledger adds up to 8.999999"}},
		{"charged twice", Money, func(r *history.Run) { r.Stays[0].Record.Charged, r.Stays[0].Record.Entries = 20, 2 },
			[]string{"The stay of 101 in room red", "the ledger took 0.000020 in 2 entries"}},
		{"a program that crashes", Crashes, func(r *history.Run) {
			r.Logs = []history.LogLine{{At: at(60), Node: "a-2", File: "a-2.log:9", Text: "[WARN] slow"},
				{At: at(60), Node: "a-2", File: "a-2.log:10", Text: "panic: no seat", Crash: true}}
		}, []string{"a-2: panic: no seat (a-2.log:10)"}},
		{"a port is left", Leftover, func(r *history.Run) {
			r.Left = []history.Remnant{{Where: "a-2", Rule: "pairs of RTP ports in use", What: "2"}}
		}, []string{"a-2: pairs of RTP ports in use: 2"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := healthy()
			c.plant(&r)
			var red []string
			for _, v := range All(r, Budgets{}) {
				if len(v.Broken) > 0 {
					red = append(red, v.Name)
				}
				for _, b := range v.Broken {
					t.Log(v.Name+":", b.What)
					for _, says := range c.says {
						if v.Name == c.red && !strings.Contains(b.What, says) {
							t.Errorf("it does not say %q", says)
						}
					}
				}
			}
			if !slices.Equal(red, []string{c.red}) {
				t.Errorf("red are %v, want %s alone", red, c.red)
			}
		})
	}
}

func TestAGapAtTheReturnOfAServiceAddressHasAFigure(t *testing.T) {
	r := healthy()
	r.ServiceAddresses = true
	r.Calls[bob-1].Silent = []history.Span{{From: at(97), To: at(97.4)}}
	figures, _ := Seen(r, Budgets{})
	if !slices.ContainsFunc(figures, func(f Figure) bool { return f.After == "drain" && f.Seen == 1 && f.Late == 0 }) {
		t.Errorf("%+v", figures)
	}
}

func TestOnlyAPartitionFromTheMajorityExcusesTheLossOfAServiceAddress(t *testing.T) {
	for _, c := range []struct {
		addresses bool
		from      []string
		excused   bool
	}{{true, []string{"a-1", "a-2"}, true}, {true, []string{"a-1"}, false}, {false, []string{"a-1", "a-2"}, false}} {
		r := healthy()
		r.ServiceAddresses, r.Faults = c.addresses, nil
		for _, other := range c.from {
			r.Faults = append(r.Faults, history.Fault{Kind: "part", On: []string{"a-3", other}, From: at(20), To: at(50)})
		}
		w := newWorld(r, Budgets{Calm: time.Second, After: map[string]time.Duration{"part": 5 * time.Second}})
		if _, kind := w.excuse(at(23), scope{nodes: []string{"a-3"}}); (kind == "part") != c.excused {
			t.Errorf("%+v: the gap is excused by %q", c, kind)
		}
		if _, kind := w.excuse(at(23), scope{nodes: []string{"a-1"}}); kind != "" {
			t.Errorf("%+v: a gap at a node of the majority is excused by %q", c, kind)
		}
	}
}

func TestACallIsWhereItHasLastMovedTo(t *testing.T) {
	r := healthy()
	r.Calls[bob-1].Moves, r.Calls[bob-1].MovedTo = []time.Time{at(20), at(30)}, []string{"x-1", "x-2"}
	w := newWorld(r, Budgets{})
	c := w.calls[slices.IndexFunc(w.calls, func(c *call) bool { return c.ID == bob })]
	for second, want := range map[float64][]string{10: {c.Node}, 25: {c.Node, "x-1"}, 35: {c.Node, "x-2"}} {
		if got := w.around(c, at(second)).nodes; !slices.Equal(got, want) {
			t.Errorf("at %v s: %v, want %v", second, got, want)
		}
	}
}

func TestASeatOfAStallingNodeIsNoAdmission(t *testing.T) {
	for stalls, excused := range map[float64]bool{12: true, 14: false} {
		w := newWorld(healthy(), Defaults())
		w.unavailable["a-1"] = spans{{at(stalls), at(18)}}
		c := &call{Call: history.Call{Node: "a-1", Answered: at(10)}, site: "a", joined: span{at(12), at(50)}}
		c.seats = []seat{{span: span{at(12), at(18)}}}
		if got := w.unseatedTooLong(c); (got == nil) != excused {
			t.Errorf("seated at 12, and a stall from %v on: %v", stalls, got)
		}
	}
}
