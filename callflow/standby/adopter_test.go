package standby

import (
	"context"
	"testing"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/sip/signaling"
)

func TestATakeoverDoesNotSplitALiveCall(t *testing.T) {
	for name, c := range map[string]struct {
		caller, callee int // their responses to a probe
		passes, splits bool
	}{
		"the site is dead":                 {200, 200, false, false},
		"one party has hung up":            {481, 200, false, false},
		"one party may yet register":       {0, 200, false, false},
		"one party ignores its fence":      {200, 500, false, true},
		"both fences can be passed":        {500, 500, true, false},
		"one fenced party is out of reach": {0, 500, true, true},
	} {
		statuses := map[string]int{"caller": c.caller, "callee": c.callee}
		a := newAdopter(&Config{ProbeDialog: func(_ context.Context, d signaling.DialogState) (int, error) { return statuses[d.CallID], nil }})
		calls := []*call.Checkpoint{checkpointOf(t, "caller", "one", ""), checkpointOf(t, "callee", "one", "")}
		shares := divide(calls, nil, []string{"b-1"}, call.Migration{From: "a", LastAlive: t0, PassesFence: c.passes}, hclog.NewNullLogger())
		if got := a.wouldSplit(shares["b-1"].Groups[0]); got != c.splits {
			t.Errorf("%s: %t", name, got)
		}
	}
}
