package walk

import (
	"cmp"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/scenario"
)

// replaying is how long nodes may need to deliver their records again.
const replaying = time.Minute

// addFailovers adds promotions and restores, one after the other, beside the other faults. No node gets a new disk meanwhile:
// the checkers need the histories of its conferences, which have no copy.
func (w *walker) addFailovers(s *scenario.Scenario) {
	for at := calm + w.between(0, 20*time.Second); ; {
		steps := one(w, w.failover, w.restore)(at)
		returnAfterCuts(steps, s.Faults)
		end := steps[len(steps)-1].At
		if end > w.ends {
			break
		}
		for i, f := range s.Faults {
			if f.At+f.For >= at && f.At <= end+replaying {
				s.Faults[i].NewDisk = false
			}
		}
		s.Faults = append(s.Faults, steps...)
		at = end + w.between(10*time.Second, time.Minute)
	}
}

// returnAfterCuts delays the former primary's return until each site can have learnt of the promotion. One that cannot writes to it.
func returnAfterCuts(steps, faults []scenario.Step) {
	const learning = 5 * time.Second
	i := slices.IndexFunc(steps, func(s scenario.Step) bool { return s.Kind == scenario.OldPrimary })
	if i < 1 {
		return
	}
	informed := steps[i-1].At + steps[i-1].After + learning
	for _, f := range slices.SortedFunc(slices.Values(faults), func(a, b scenario.Step) int { return cmp.Compare(a.At, b.At) }) {
		if f.Kind == scenario.Cut && f.At < informed && f.At+f.For > steps[i-1].At {
			informed = max(informed, f.At+f.For+learning)
			delay := max(informed-steps[i].At, 0)
			steps[i].At, steps[i+1].At = steps[i].At+delay, steps[i+1].At+delay
		}
	}
}

func (w *walker) failover(at time.Duration) []scenario.Step {
	lag, after := w.between(3*time.Second, 15*time.Second), w.between(0, 8*time.Second)
	returns := at + lag + after + w.between(2*time.Second, 20*time.Second)
	return []scenario.Step{
		{At: at, For: lag + time.Second, Fault: scenario.Fault{Kind: scenario.Lag}},
		{At: at + lag, Fault: scenario.Fault{Kind: scenario.Promote, After: after}},
		{At: returns, Fault: scenario.Fault{Kind: scenario.OldPrimary}},
		{At: returns + w.between(10*time.Second, 30*time.Second), Fault: scenario.Fault{Kind: scenario.Rejoin}},
	}
}

func (w *walker) restore(at time.Duration) []scenario.Step {
	restore := one(w, scenario.Fault{}, scenario.Fault{Snapshot: true}, scenario.Fault{Dump: true})
	restore.Kind = scenario.Restore
	return []scenario.Step{
		{At: at, Fault: scenario.Fault{Kind: scenario.Backup}},
		{At: at + w.between(5*time.Second, 40*time.Second), Fault: restore},
	}
}
