package check

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/scenario"
)

// addCaller adds a speaker of the red room to the healthy run. It is in a conference from 3 s after dialling until it hangs up, and hears
// the given callers.
func addCaller(r *history.Run, node string, dialed, ended float64, conference string, with ...int) int {
	id := len(r.Calls) + 1
	c := history.Call{ID: id, From: fmt.Sprint(100 + id), SIPCallID: fmt.Sprint("id", id), Site: node[:1], Node: node, Room: "111111", Role: history.Speaker,
		Dialed: at(dialed), Answered: at(dialed + 0.1), Ended: at(ended), End: "hung up", Status: 200}
	stay := history.Stay{ID: fmt.Sprint("s", id), SIPCallID: c.SIPCallID, From: c.From, Room: "111111", Node: node, Joined: at(dialed + 2.5), Left: at(ended),
		Seats:  []history.Seat{{Conference: conference, From: at(dialed + 2.5), To: at(ended)}},
		Record: &history.Record{Began: at(dialed + 2.5), Ended: at(ended)}}
	if len(with) > 0 {
		c.Joined = at(dialed + 3)
	}
	r.Calls, r.Stays = append(r.Calls, c), append(r.Stays, stay)
	for _, other := range with {
		hear(r, []int{id, other}, []int{id, other}, dialed+3, ended)
	}
	return id
}

func TestTheHoldDownCoversACallerWhoDialledBeforeTheRepair(t *testing.T) {
	cut := fault{span: span{at(20), at(50)}, links: []link{{"a", "b"}, {"b", "a"}}}
	cut.Kind = "cut"
	w := world{faults: []fault{cut}}
	for _, c := range []struct {
		dialed, seated float64
		early          bool
	}{{49, 50.6, true}, {49, 52.1, false}, {19, 50.6, false}} {
		caller := &call{site: "b"}
		caller.Dialed = at(c.dialed)
		if _, early := w.justBack(caller, "a", at(c.seated)); early != c.early {
			t.Errorf("%+v: too early is %v", c, early)
		}
	}
}

// Correct behaviour that looks suspicious fails no check.
func TestNoFalseAlarms(t *testing.T) {
	for _, c := range []struct {
		name string
		does func(r *history.Run)
	}{
		{"who is alone in a local conference hears nobody", func(r *history.Run) {
			r.Tenures = append(r.Tenures, history.Tenure{ID: "l2", Room: "222222", Kind: "local", Site: "a", Node: "a-3", Epoch: 8, From: at(32), To: at(45)})
			id := addCaller(r, "a-3", 30, 45, "l2")
			r.Calls[id-1].Room, r.Stays[id-1].Room = "222222", "222222"
		}},
		{"a caller notices late that it is in", func(r *history.Run) {
			id := addCaller(r, "a-3", 80, 90, "k2", ann, bob)
			r.Calls[id-1].Joined = at(86)
			hear(r, []int{lis}, []int{lis, id}, 83, 90)
		}},
		{"after the heal a new caller goes home, and does not hear the local conference", func(r *history.Run) {
			addCaller(r, "b-3", 50.5, 60, "k1", ann, bob)
			hear(r, []int{lis}, []int{lis, 8}, 53.5, 60)
		}},
		{"the only node of a site dies, and its callers give up", func(r *history.Run) {
			r.Sites[1].Nodes = []string{"b-1"}
			r.Faults = append(r.Faults, history.Fault{ID: 3, Kind: "kill", On: []string{"b-1"}, Text: "kill b", From: at(60), To: at(98)})
			for i := range r.Calls {
				if c := &r.Calls[i]; c.Site == "b" {
					c.Node, c.End, c.Ended = "b-1", "lost", at(90)
					c.Silent = append(c.Silent, history.Span{From: at(60), To: at(90)})
					r.Stays[i].Record.Ended, r.Stays[i].Node = at(56), "b-1"
				}
			}
			for _, pair := range [][2]int{{cid, dan}, {dan, cid}, {eve, fay}, {fay, eve}} {
				deafen(r, pair[0], pair[1], 60, 100)
			}
			r.Tenures[2].Node, r.Tenures[3].Node = "b-1", "b-1"
			// A caller who joined a second earlier pays nothing, because the stay was never reported again.
			late := &r.Calls[addCaller(r, "b-1", 56.6, 90, "l1")-1]
			late.Joined, late.End, late.Silent = at(59.2), "lost", []history.Span{{From: at(60), To: at(90)}}
			hear(r, []int{late.ID}, []int{cid, dan}, 59.2, 60)
			hear(r, []int{cid, dan}, []int{late.ID}, 59.2, 60)
			record := r.Stays[late.ID-1].Record
			record.Began, record.Ended = at(59.1), at(59.1)
		}},
		{"the machine that listens stood still", func(r *history.Run) {
			r.Stood = []history.Span{{From: at(62), To: at(64)}}
			r.Calls[ann-1].Silent = append(r.Calls[ann-1].Silent, history.Span{From: at(62), To: at(64.1)})
			for _, pair := range [][2]int{{ann, bob}, {bob, ann}, {cid, dan}} {
				deafen(r, pair[0], pair[1], 61.9, 64.2)
			}
		}},
		{"all callers of different nodes have hiccups at once", func(r *history.Run) {
			for i := range r.Calls {
				for _, from := range []float64{60, 60.4, 60.9} {
					r.Calls[i].Silent = append(r.Calls[i].Silent, history.Span{From: at(from), To: at(from + 0.08)})
				}
			}
			deafen(r, eve, fay, 59.95, 61.1)
			deafen(r, ann, bob, 59.95, 61.1)
		}},
		{"who was not let in, and does not know it, is missed by nobody", func(r *history.Run) {
			id := addCaller(r, "a-2", 85, 99, "")
			r.Calls[id-1].Joined = at(91) // it was alone, so it could only guess
			r.Stays[id-1].Seats, r.Stays[id-1].Record.Cause, r.Stays[id-1].Record.Ended = nil, "error", at(108)
			r.Faults = append(r.Faults, history.Fault{ID: 3, Kind: "kill", On: []string{"a-2"}, Text: "kill a-2", From: at(86), To: at(89)})
		}},
		{"who comes in as the way home is cut is let in again, and pays from then on", func(r *history.Run) {
			id := addCaller(r, "b-3", 17.4, 60, "l1")
			r.Calls[id-1].Joined, r.Stays[id-1].Record.Began, r.Stays[id-1].Seats[0].From = at(20.4), at(25.2), at(25.2)
			hear(r, []int{id, cid, dan}, []int{id}, 25.3, 60)
			hear(r, []int{id}, []int{cid, dan}, 25.3, 60)
		}},
		{"a local conference goes to another node that has less to do", func(r *history.Run) {
			r.Tenures[2].To, r.Tenures[2].End = at(74), "moved"
			r.Tenures = append(r.Tenures, history.Tenure{ID: "l2", Room: "111111", Kind: "local", Site: "b", Node: "b-2", Epoch: 9, From: at(73), To: at(100)})
			for _, id := range []int{cid, dan} {
				r.Stays[id-1].Seats[1].To = at(73.5)
				r.Stays[id-1].Seats = append(r.Stays[id-1].Seats, history.Seat{Conference: "l2", From: at(73.4), To: at(100)})
			}
		}},
		{"the focus is frozen, and finds out when it wakes that it is no more", func(r *history.Run) {
			r.Faults[1].Kind = "freeze"
			r.Tenures[0].To = at(92)
		}},
		{"who presses keys just when its node has died is not muted", func(r *history.Run) {
			r.Faults[1].On = []string{"a-1", "a-3"}
			r.Calls[bob-1].Muted = at(70.5)
		}},
		{"who resumes its call as the focus dies is heard when there is another", func(r *history.Run) {
			r.Calls[bob-1].Pauses = []history.Pause{{Hold: true, From: at(65), To: at(70.2)}}
			deafen(r, ann, bob, 65, 72)
			deafen(r, lis, bob, 65, 72)
			deafen(r, bob, ann, 65, 72)
		}},
		{"a node dies as it answers a call", func(r *history.Run) {
			r.Calls = append(r.Calls, history.Call{ID: fay + 1, Site: "a", Node: "a-1", Room: "111111", Role: history.Speaker, Status: 200,
				Dialed: at(69.98), Answered: at(69.995), Joined: at(74), Ended: at(80), End: "hung up", Silent: []history.Span{{From: at(70), To: at(80)}}})
		}},
		{"callers without their moderator are let go", func(r *history.Run) {
			r.Rooms[0].Grace = 20 * time.Second
			for _, id := range []int{cid, dan} {
				r.Calls[id-1].End, r.Calls[id-1].Ended, r.Stays[id-1].Record.Ended = "released", at(44), at(44)
			}
			deafen(r, cid, dan, 44, 100)
			deafen(r, dan, cid, 44, 100)
		}},
		{"of a crowd only some are heard", func(r *history.Run) {
			for range 8 {
				addCaller(r, "a-2", 5, 60, "k1", ann)
			}
			for id := 8; id <= 11; id++ {
				deafen(r, ann, id, 30, 50)
			}
			deafen(r, ann, bob, 40, 58)
		}},
		{"the records of a node with a wrong clock", func(r *history.Run) {
			r.Faults = append(r.Faults, history.Fault{ID: 3, Kind: "clock", On: []string{"b-1"}, Text: "clock b-1, 1h ahead", From: at(1), To: at(110)})
			s := &r.Stays[eve-1]
			s.Record.Began, s.Record.Ended = at(3602), at(3700)
			for i := range r.Stays {
				r.Stays[i].Record.Lasted = 98 * time.Second
			}
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := healthy()
			c.does(&r)
			for _, v := range All(r, Budgets{}) {
				for _, b := range v.Broken {
					t.Errorf("%s: %s", v.Name, b.What)
				}
			}
		})
	}
}

// A fault excuses only failures that it can cause, and only within its budget.
func TestFaultsExcuseOnlyTheirOwn(t *testing.T) {
	for _, c := range []struct {
		kind string
		on   []string
		red  bool
	}{
		{"cut", []string{"a", "db"}, true}, {"cut", []string{"b→db"}, true}, {"cut", []string{"a", "b"}, true},
		{"kill", []string{"a-2"}, true}, {"kill", []string{"b-3"}, true}, {"kill", []string{"b-2"}, false},
		{"freeze", []string{"b"}, false}, {"drain", []string{"b"}, true}, {"rotate-keys", nil, true}, {"database", nil, true}, {"clock", []string{"b-2"}, true},
		{"power-cut", []string{"b-2"}, false}, {"part", []string{"b-1→b-2"}, false},
		{"starve", []string{"b-1"}, false}, {"starve", []string{"a-1"}, true},
		{"cut", []string{"b-1", "b-2"}, false}, {"cut", []string{"b-3", "b-2"}, true},
	} {
		r := healthy()
		r.Faults = []history.Fault{{ID: 1, Kind: c.kind, On: c.on, From: at(59.5), To: at(80)}}
		r.Tenures, r.Calls, r.Stays = r.Tenures[3:], r.Calls[eve-1:], r.Stays[eve-1:]
		for i, other := range []int{fay, eve} {
			r.Calls[i].Hears = []history.Span{{Who: other, From: at(3), To: at(60)}, {Who: other, From: at(62.8), To: at(100)}}
		}
		red := false
		for _, v := range All(r, Budgets{}) {
			red = red || v.Name == Gaps && len(v.Broken) > 0
		}
		if red != c.red {
			t.Errorf("%s %v: a break of 3 s at b is red: %v", c.kind, c.on, red)
		}
	}
}

// Moving calls may need any node of their site. A fault at one of them during the move extends the gap; one elsewhere or earlier does not.
func TestASecondFaultWhileCallsAreMoved(t *testing.T) {
	for _, c := range []struct {
		second string
		on     []string
		from   float64
		red    bool
	}{
		{"kill", []string{"b-3"}, 90, true}, {"kill", []string{"b-3"}, 63, false}, {"part", []string{"b-2→b-3"}, 61, false},
		{"part", []string{"a-2→a-3"}, 61, true}, {"kill", []string{"b-3"}, 50, true}, {"kill", []string{"b-3"}, 65.2, true},
	} {
		r := healthy()
		r.Faults = []history.Fault{{ID: 1, Kind: "part", On: []string{"b-1", "b-2"}, From: at(59.9), To: at(80)}, {ID: 2, Kind: c.second, On: c.on, From: at(c.from), To: at(95)}}
		r.Tenures, r.Calls, r.Stays = r.Tenures[3:], r.Calls[eve-1:], r.Stays[eve-1:]
		for i, other := range []int{fay, eve} {
			r.Calls[i].Hears = []history.Span{{Who: other, From: at(3), To: at(60)}, {Who: other, From: at(65.6), To: at(100)}}
		}
		red := false
		for _, v := range All(r, Budgets{}) {
			red = red || v.Name == Gaps && len(v.Broken) > 0
		}
		if red != c.red {
			t.Errorf("%s %v at %v s: a break of 5.6 s at b is red: %v", c.second, c.on, c.from, red)
		}
	}
}

// A node that has lost its disk cannot start without the database, so its callers wait longer.
func TestANewDiskNeedsTheDatabase(t *testing.T) {
	for text, kept := range map[string]bool{"kill a-3": false, "kill a-3, new disk": true} {
		r := healthy()
		r.Faults = append(r.Faults, history.Fault{ID: 3, Kind: "cut", On: []string{"a", "db"}, Text: "cut a db", From: at(102), To: at(114)},
			history.Fault{ID: 4, Kind: "kill", On: []string{"a-3"}, Text: text, From: at(101), To: at(103)})
		r.Tenures[1].To = at(130)
		first := addCaller(&r, "a-1", 95, 129, "k2", ann)
		late := addCaller(&r, "a-3", 104, 129, "k2", first)
		r.Calls[late-1].Joined = at(120)
		deafen(&r, late, first, 104, 120)
		deafen(&r, first, late, 104, 120)
		for _, v := range All(r, Budgets{}) {
			if v.Name == Calls && (len(v.Broken) == 0) != kept {
				t.Errorf("%s while the database is unavailable: %v", text, v.Broken)
			}
		}
	}
}

func TestBearableFaults(t *testing.T) {
	for text, want := range map[string]bool{
		"impair a b, delay 100ms, jitter 20ms, loss 5%": true, "impair a b, jitter 15ms, duplicate 5%, reorder 5%": true, "cut a b, only gossip": true,
		"impair a b, loss 30%": false, "impair a b, rate 512kbit, buffer 300ms": false, "impair a b, delay 2s": false, "cut a b": false, "cut a b, only rtp": false,
	} {
		kind, _, _ := strings.Cut(text, " ")
		if got := tolerable(history.Fault{Kind: kind, Text: text}); got != want {
			t.Errorf("%s: %v", text, got)
		}
	}
}

// Every kind of fault has its own budget.
func TestEveryFaultHasItsBudget(t *testing.T) {
	for _, e := range scenario.Menu() {
		if _, told := Defaults().After[string(e.Kind)]; !told {
			t.Errorf("there is none for %s", e.Kind)
		}
	}
}

func TestFaultOfAllLinksSlowsTheDatabase(t *testing.T) {
	for text, want := range map[string]bool{"impair a, delay 150ms": true, "impair a, delay 150ms, only rtp": false, "impair a b, delay 150ms": false} {
		r := healthy()
		places, _, _ := strings.Cut(text, ",")
		r.Faults = []history.Fault{{Kind: "impair", On: strings.Fields(places)[1:], Text: text, From: at(20), To: at(30)}}
		if got := newWorld(r, Budgets{}).withoutDatabase(span{at(21), at(22)}); got != want {
			t.Errorf("%s: %v", text, got)
		}
	}
}
