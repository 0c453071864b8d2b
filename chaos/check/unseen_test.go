package check

import (
	"slices"
	"testing"

	"github.com/conclave-voice/conclave/chaos/history"
)

// A run with missing observations does not pass.
func TestNothingSeenIsNoSuccess(t *testing.T) {
	for _, c := range []struct {
		name string
		red  []string
		does func(r *history.Run)
	}{
		{"nobody called", []string{Calls}, func(r *history.Run) { r.Calls = nil }},
		{"nobody came in", []string{Silence}, func(r *history.Run) {
			for i := range r.Calls {
				r.Calls[i].Joined = r.Calls[i].Ended
			}
		}},
		{"the machine stood still", []string{Silence}, func(r *history.Run) { r.Stood = []history.Span{{From: at(10), To: at(90)}} }},
		{"it is not known who was in which conference", []string{Gaps}, func(r *history.Run) {
			for i := range r.Stays {
				r.Stays[i].Seats = nil
			}
			r.Tenures[2].From, r.Tenures[2].To = r.Tenures[0].From, r.Tenures[1].To
		}},
		{"no sound was recognized", []string{Gaps, Privacy}, func(r *history.Run) {
			for i := range r.Calls {
				r.Calls[i].Hears = nil
			}
		}},
		{"no conferences", []string{Focus, Main}, func(r *history.Run) { r.Tenures = nil }},
		{"no answers", []string{Answers}, func(r *history.Run) { r.Locates = nil }},
		{"no stays", []string{Records}, func(r *history.Run) { r.Stays = nil }},
		{"no money", []string{Money}, func(r *history.Run) { r.Stays, r.Accounts = nil, nil }},
		{"no nodes", []string{Crashes}, func(r *history.Run) { r.Sites = nil }},
		{"nobody looked what is left", []string{Leftover}, func(r *history.Run) { r.Looked = 0 }},
	} {
		r := healthy()
		c.does(&r)
		var red []string
		for _, v := range All(r, Budgets{}) {
			if len(v.Broken) > 0 {
				red = append(red, v.Name)
			}
		}
		for _, want := range c.red {
			if !slices.Contains(red, want) {
				t.Errorf("%s: red are %v, and not %s", c.name, red, want)
			}
		}
	}
}

// With another conference server only the callers' audio is known, and for a lone caller not even that.
func TestWhatCannotBeSeenIsNotMissed(t *testing.T) {
	r := healthy()
	other := history.Run{Began: r.Began, Ended: r.Ended, Sites: r.Sites, OnlyHeard: true, Tenures: r.Tenures[3:]}
	alone := r.Calls[eve-1]
	alone.Hears = nil
	for _, other.Calls = range [][]history.Call{r.Calls[eve-1:], {alone}} {
		for _, v := range All(other, Budgets{}) {
			for _, b := range v.Broken {
				t.Errorf("%d calls: %s: %s", len(other.Calls), v.Name, b.What)
			}
		}
	}
}
