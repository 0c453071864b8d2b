package check

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

// officeRun has one day at site a, whose owner is at b. Its steps take a second each, and begin every 30 s: dial at 0, answer at 30,
// hold at 60, park at 90, retrieve at 120, transfer at 150, leave at 180, listen at 210 and finish at 240.
func officeRun() history.Run {
	d := history.Day{Name: "monday", Number: "100", Answered: at(30), Ended: at(180),
		Sites:   map[history.Party]string{history.Outsider: "a", history.Receptionist: "a", history.Colleague: "a", history.Owner: "b"},
		Hearing: []history.Hearing{{Who: history.Outsider, From: at(91), To: at(120), Heard: []history.Span{{From: at(61), To: at(120)}}}},
		Lamps: []history.Lamp{
			{Phone: history.Colleague, Key: history.SlotKey, Shown: litFor(90.5, 120.5)},
			{Phone: history.Owner, Key: history.SlotKey, Shown: litFor(90.5, 120.5)},
			{Phone: history.Owner, Key: history.MessageKey, Shown: litFor(181.5, 211)},
		}}
	for i, action := range history.Actions {
		d.Steps = append(d.Steps, history.Step{Action: action, From: at(float64(30 * i)), To: at(float64(30*i + 1))})
	}
	charge := history.Charge{Called: "100", Record: history.Record{Lasted: 150 * time.Second, Amount: 150, Charged: 150}}
	return history.Run{Began: at(-10), Ended: at(300), Books: history.Books{Tariff: history.Tariff{PerMinute: 60}},
		Sites:  []history.Site{{Name: "a", Nodes: []string{"a-1", "a-2", "a-3"}}, {Name: "b", Nodes: []string{"b-1"}}},
		Office: &history.Office{Days: []history.Day{d}, Until: at(290), Charges: []history.Charge{charge}}}
}

// litFor is a lamp that is dark at first, and changes at each time.
func litFor(changes ...float64) []history.Show {
	shown := []history.Show{{At: at(-5), Light: history.Dark}}
	for i, s := range changes {
		shown = append(shown, history.Show{At: at(s), Light: []history.Light{history.Lit, history.Dark}[i%2]})
	}
	return shown
}

func TestOffice(t *testing.T) {
	type change func(*history.Run, *history.Day)
	const near, far, message = 0, 1, 2
	lamp := func(nth int, changes ...float64) change {
		return func(_ *history.Run, d *history.Day) { d.Lamps[nth].Shown = litFor(changes...) }
	}
	fault := func(kind string, from, to float64, on ...string) change {
		return func(r *history.Run, _ *history.Day) {
			r.Faults = []history.Fault{{ID: 1, Kind: kind, On: on, Text: kind + " " + strings.Join(on, " "), From: at(from), To: at(to)}}
		}
	}
	gap := func(from, to float64) change {
		return func(_ *history.Run, d *history.Day) {
			d.Hearing[0].Heard = []history.Span{{From: at(61), To: at(from)}, {From: at(to), To: at(120)}}
		}
	}
	charges := func(edit func(c history.Charge) []history.Charge) change {
		return func(r *history.Run, _ *history.Day) { r.Office.Charges = edit(r.Office.Charges[0]) }
	}
	failed := func(_ *history.Run, d *history.Day) {
		d.Steps = d.Steps[:5]
		d.Steps[4].Failure = "INVITE: 404"
	}
	cut := fault("cut", 100, 160, "a")
	for _, c := range []struct {
		name    string
		changes []change
		want    []string // the verdict and a part of each violation
	}{
		{"all is well", nil, nil},

		{"a failed step", []change{failed, cut}, []string{"office: The step retrieve failed: INVITE: 404"}},
		{"a missing step", []change{func(_ *history.Run, d *history.Day) { d.Steps = d.Steps[:8] }}, []string{"office: finish was never taken"}},
		{"a slow step", []change{func(_ *history.Run, d *history.Day) { d.Steps[4].To = at(126) }}, []string{"office: retrieve took 6.0 s"}},
		{"a gap in the music", []change{gap(100, 101)}, []string{"office: caller did not hear the music for 1.0 s"}},
		{"a failover explains it", []change{gap(100, 102.5), fault("kill", 100, 110, "a-1")}, nil},
		{"but not a long one", []change{gap(100, 104), fault("kill", 100, 110, "a-1")}, []string{"office: for 4.0 s"}},
		{"nor one elsewhere", []change{gap(100, 101), fault("kill", 100, 110, "b-1")}, []string{"office: for 1.0 s"}},

		{"a lamp stays lit", []change{lamp(near, 90.5), cut}, []string{"lamps: still lit at the end", "lamps: after the step retrieve",
			"lamps: step transfer", "lamps: step leave", "lamps: step listen", "lamps: step finish"}},
		{"also after a failed step", []change{failed, lamp(near, 90.5)}, []string{"office: failed", "lamps: still lit at the end"}},
		{"a lamp stays dark", []change{lamp(far)}, []string{"lamps: slot lamp of the owner at b was dark for 29.0 s after the step park"}},
		{"a late lamp", []change{lamp(near, 92.5, 120.5)}, []string{"lamps: was dark for 1.5 s"}},
		{"a lamp lights by itself", []change{lamp(near, 90.5, 120.5, 270, 270.1)}, []string{"lamps: was lit for 0.1 s after the step finish"}},
		{"a failover holds a lamp up", []change{lamp(near, 90.5, 129), fault("kill", 119, 140, "a-1")}, nil},
		{"but not for long", []change{lamp(near, 90.5, 132), fault("kill", 119, 140, "a-1")}, []string{"lamps: was lit for 11.0 s"}},
		{"and it must not flicker", []change{lamp(near, 90.5, 101, 102, 120.5), fault("kill", 100, 110, "a-1")},
			[]string{"lamps: was dark for 1.0 s"}},
		{"beyond a cut a lamp goes dark", []change{lamp(far, 90.5, 110), cut}, nil},
		{"not at the call's own site", []change{lamp(near, 90.5, 110), cut}, []string{"lamps: was dark for 10.0 s"}},
		{"and must not wait for the repair", []change{lamp(far, 90.5, 140), cut}, []string{"lamps: was lit for 19.0 s"}},
		{"it is lit again after the repair", []change{lamp(far, 90.5, 95), fault("cut", 92, 100, "a")}, []string{"lamps: was dark for 25.0 s"}},
		{"a message waits for the repair", []change{lamp(message, 201, 211), fault("cut", 170, 200, "a")}, nil},
		{"a message lamp stays lit", []change{lamp(message, 181.5)},
			[]string{"lamps: message lamp of the owner at b is still lit", "lamps: step listen", "lamps: step finish"}},
		{"a lost subscription", []change{func(_ *history.Run, d *history.Day) { d.Lamps[near].Failure = "481" }},
			[]string{"lamps: has lost its subscription: 481"}},

		{"a free call", []change{charges(func(history.Charge) []history.Charge { return nil })}, []string{"ledger: is charged 0 times"}},
		{"charged twice", []change{charges(func(c history.Charge) []history.Charge { return []history.Charge{c, c} })},
			[]string{"ledger: is charged 2 times"}},
		{"charged until it was parked", []change{func(r *history.Run, _ *history.Day) { r.Office.Charges[0].Lasted = time.Minute }},
			[]string{"ledger: lasted 2:30 min, and is charged for 1:00 min"}},
		{"not booked", []change{func(r *history.Run, _ *history.Day) { r.Office.Charges[0].Charged = 0 }},
			[]string{"ledger: the ledger took 0.000000"}},
		{"the slot costs money", []change{charges(func(c history.Charge) []history.Charge { return []history.Charge{c, {Called: "*701"}} })},
			[]string{"ledger: A call to *701"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			run := officeRun()
			for _, change := range c.changes {
				change(&run, &run.Office.Days[0])
			}
			var got []string
			for _, v := range All(run, Budgets{}) {
				if v.Name != Office && v.Name != Lamps && v.Name != Ledger {
					continue
				}
				if v.Checked == 0 {
					t.Errorf("%s has checked nothing", v.Name)
				}
				for _, b := range v.Broken {
					got = append(got, v.Name+": "+b.What)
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
