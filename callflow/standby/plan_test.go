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
		probe := func(_ context.Context, d signaling.DialogState) (int, error) { return statuses[d.CallID], nil }
		calls := []*call.Checkpoint{checkpointOf(t, "caller", "one", ""), checkpointOf(t, "callee", "one", "")}
		shares := divide(calls, nil, []string{"b-1"}, call.Migration{From: "a", LastAlive: t0, PassesFence: c.passes}, hclog.NewNullLogger())
		if got := planTakeover(shares["b-1"].Groups[0], probe).splits; got != c.splits {
			t.Errorf("%s: %t", name, got)
		}
	}
}

func TestAPartyThatIgnoresTheCSeqOnlyFollowsAnUnreachedOne(t *testing.T) {
	for checksOrder, later := range map[bool]int{true: 0, false: 1} {
		var last *uint32
		probe := func(_ context.Context, d signaling.DialogState) (int, error) {
			if d.CallID == "caller" {
				return 0, signaling.ErrTimeout
			}
			if checksOrder && last != nil && int32(d.LocalCSeq-*last) < 0 {
				return 500, nil
			}
			last = &d.LocalCSeq
			return 200, nil
		}
		calls := []*call.Checkpoint{checkpointOf(t, "caller", "one", ""), checkpointOf(t, "callee", "one", "")}
		shares := divide(calls, nil, []string{"b-1"}, call.Migration{From: "a", LastAlive: t0}, hclog.NewNullLogger())
		p := planTakeover(shares["b-1"].Groups[0], probe)
		if p.splits || len(p.first) != 2-later || len(p.later) != later || later > 0 && p.later[0].Call != "callee" {
			t.Errorf("the callee checks the order: %t; splits: %t, first: %d, later: %d", checksOrder, p.splits, len(p.first), len(p.later))
		}
	}
}
