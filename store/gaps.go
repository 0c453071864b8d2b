package store

import (
	"slices"
	"time"
)

// maxGaps bounds the gaps of a stay, which must fit into its call's checkpoint.
const maxGaps = 4

// Gap is a long outage that a call has survived. It is no part of a stay's duration.
type Gap struct {
	From  time.Time `json:"From"`
	Until time.Time `json:"Until"`
}

// Gaps are in order, and do not overlap.
type Gaps []Gap

// End returns the end of the last gap, or zero.
func (all Gaps) End() time.Time {
	if len(all) == 0 {
		return time.Time{}
	}
	return all[len(all)-1].Until
}

// With returns the gaps with the part of g that is after their End, and leaves the receiver as it is. If they become too many, the
// first one is lengthened by the second, which keeps their sum.
func (all Gaps) With(g Gap) Gaps {
	if !g.Until.After(all.End()) || !g.Until.After(g.From) {
		return all
	}
	all = slices.Clone(all)
	if len(all) > 0 && !g.From.After(all.End()) {
		all[len(all)-1].Until = g.Until
		return all
	}
	if len(all) == maxGaps {
		all[0].Until = all[0].Until.Add(all[1].Until.Sub(all[1].From))
		all = slices.Delete(all, 1, 2)
	}
	return append(all, g)
}

// Served returns how much of the time elapsed since start is outside the gaps.
func (all Gaps) Served(start time.Time, elapsed time.Duration) time.Duration {
	served := elapsed
	for _, g := range all {
		served -= max(min(g.Until.Sub(start), elapsed)-max(g.From.Sub(start), 0), 0)
	}
	return served
}

// Elapsed is the inverse of Served: the longest time since start of which only so much is served.
func (all Gaps) Elapsed(start time.Time, served time.Duration) time.Duration {
	elapsed := served
	for _, g := range all {
		if from := max(g.From.Sub(start), 0); from <= elapsed {
			elapsed += max(g.Until.Sub(start)-from, 0)
		}
	}
	return elapsed
}
