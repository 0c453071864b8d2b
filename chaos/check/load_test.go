package check

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

// loaded is a run without faults whose load of 100 calls ends at 102 s.
func loaded() history.Run {
	r := history.Run{Began: at(0), Ended: at(200), Sites: []history.Site{{Name: "a", Nodes: []string{"a-1", "a-2"}}}, Load: &history.Load{}}
	for i := range 100 {
		s := float64(i)
		r.Load.Calls = append(r.Load.Calls,
			history.LoadCall{From: fmt.Sprint(i), Node: "a-1", Dialed: at(s), Answered: at(s + 0.1), Ended: at(s + 3), Stored: at(103)})
	}
	return r
}

func TestLoad(t *testing.T) {
	type change func(*history.Run)
	offline := func(r *history.Run) {
		r.Load.Offline = []history.OfflineStays{{Node: "a-1", From: at(50), To: at(52), Stays: 3}, {Node: "a-1", From: at(52), To: at(54), Stays: 4}}
	}
	refused := func(r *history.Run) {
		c := &r.Load.Calls[50]
		c.Answered, c.Stored, c.Failure = time.Time{}, time.Time{}, "INVITE: 402 Payment Required"
	}
	storedAt := func(when time.Time) change { return func(r *history.Run) { r.Load.Calls[50].Stored = when } }
	fault := func(text string, from, to float64, on ...string) change {
		kind := strings.TrimSuffix(strings.Fields(text)[0], ",")
		return func(r *history.Run) {
			r.Faults = []history.Fault{{ID: 1, Kind: kind, On: on, Text: text, From: at(from), To: at(to)}}
		}
	}
	const usedCredit, lacked = "a-1 used offline credit for 7 stays", "lacked the usage records of 1 call at a-1"
	for _, c := range []struct {
		name    string
		changes []change
		want    string // in the only violation; empty: there is none
	}{
		{"all is well", nil, ""},
		{"offline credit", []change{offline}, usedCredit},
		{"a refusal", []change{refused}, "a-1 refused or dropped 1 call although nothing was broken, first that of 50 (INVITE: 402"},
		{"a record just in time", []change{storedAt(at(112))}, ""},
		{"a late record", []change{storedAt(at(112.5))}, lacked + " 10.0 s after the last call"},
		{"a missing record", []change{storedAt(time.Time{})}, lacked},
		{"no metrics", []change{func(r *history.Run) { r.Load.Unread = []string{"a-2"} }}, "metrics of a-2 could not be read"},
		{"a cut excuses", []change{offline, refused, fault("cut a db", 45, 55, "a", "db")}, ""},
		{"a refusing database excuses", []change{offline, refused, fault("database, refuse", 45, 55)}, ""},
		{"an earlier cut does not", []change{offline, fault("cut a db", 5, 15, "a", "db")}, usedCredit},
		{"a later cut does not", []change{offline, fault("cut a db", 60, 65, "a", "db")}, usedCredit},
		{"the replay after a restore does", []change{offline, fault("restore", 5, 6)}, ""},
		{"a replay that is late does not", []change{offline, fault("restore", -15, -14)}, usedCredit},
		{"delay does not", []change{offline, fault("impair a db, delay 150ms", 0, 100, "a", "db")}, usedCredit},
		{"a cut at the end gives records time", []change{storedAt(at(135)), fault("cut a db", 90, 100, "a", "db")}, ""},
		{"but they must come", []change{storedAt(time.Time{}), fault("cut a db", 45, 100, "a", "db")}, lacked},
		{"a call whose node died", []change{storedAt(time.Time{}), fault("kill a-1", 51, 60, "a-1")}, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := loaded()
			for _, change := range c.changes {
				change(&r)
			}
			all := All(r, Budgets{})
			v := all[slices.IndexFunc(all, func(v Verdict) bool { return v.Name == Load })]
			ok := len(v.Broken) == 0
			if c.want != "" {
				ok = len(v.Broken) == 1 && strings.Contains(v.Broken[0].What, c.want)
			}
			if !ok || v.Checked != 100 {
				t.Errorf("%d calls checked, broken: %+v; want %q", v.Checked, v.Broken, c.want)
			}
		})
	}
}

func TestLoadCallWithoutASeatIsLateToJoinAndLacksNoRecord(t *testing.T) {
	r := loaded()
	r.Load.Calls[50].Stored, r.Load.Calls[50].Unseated = time.Time{}, true
	broken := map[string][]Violation{}
	for _, v := range All(r, Budgets{}) {
		broken[v.Name] = v.Broken
	}
	const want = "a-1 answered 1 call that never got a seat, first that of 50, for 2.9 s."
	if !slices.ContainsFunc(broken[Calls], func(v Violation) bool { return v.What == want }) || len(broken[Load]) > 0 {
		t.Errorf("calls: %+v\nload: %+v\nwant only %q", broken[Calls], broken[Load], want)
	}
}

func TestLoadFigures(t *testing.T) {
	r := loaded()
	r.Load.Calls[7].Answered, r.Load.Calls[8].Stored = at(9), at(117)
	figures, _ := Seen(r, Budgets{})
	answer, stored := figures[len(figures)-2], figures[len(figures)-1]
	if answer.Worst != 2*time.Second || stored.Worst != 15*time.Second || stored.Late != 1 || stored.Promised != 10*time.Second {
		t.Errorf("%+v\n%+v", answer, stored)
	}
}
