package check

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/model"
)

// Ann hangs up at 60 s, and dials again later. Her lamp stays lit from the first answer until the end of the second call.
func TestACallWithoutItsByeHidesTheNextCall(t *testing.T) {
	for name, c := range map[string]struct {
		frozen bool
		again  float64
		broken bool
	}{
		"while that call may last": {frozen: true, again: 80},
		"counted from the thaw":    {frozen: true, again: 95},
		"after its timeout":        {frozen: true, again: 110, broken: true},
		"without a fault":          {again: 61.5, broken: true},
	} {
		call := func() history.Run {
			return played(t, "ann dials bob, bob answers, ann hangs up",
				model.Endpoint{Name: "ann", Customer: "acme", Node: "b-1"}, model.Endpoint{Name: "bob", Customer: "acme", Node: "a-1"})
		}
		r, second, delay := call(), call().Users.Episodes[0], time.Duration(c.again*float64(time.Second))
		for i, s := range second.Steps {
			second.Steps[i].From, second.Steps[i].To = s.From.Add(delay), s.To.Add(delay)
		}
		second.Ended = second.Ended.Add(delay)
		r.Users.Episodes = append(r.Users.Episodes, second)
		r.Users.Lamps = []history.Lamp{{Phone: "bob", Kind: history.BusyLamp, Of: "ann", Until: at(300), Shown: []history.Show{
			{At: at(-5), Light: model.Dark}, {At: at(0.5), Light: model.Blinking}, {At: at(30.5), Light: model.Lit},
			{At: at(c.again + 60.5), Light: model.Dark}}}}
		if c.frozen {
			withFault("freeze", 55, 65, "b-1")(&r, nil)
		}
		if got := newWorld(r, Budgets{}).newDay().lamps().Broken; len(got) > 0 != c.broken {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
