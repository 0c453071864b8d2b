package store

import (
	"slices"
	"time"
)

// maxGaps bounds the gaps of a stay, which must fit into its call's watermark.
const maxGaps = 4

// Gap is a long outage that a call has survived. It is no part of a stay's duration.
type Gap struct {
	From  time.Time `json:"From"`
	Until time.Time `json:"Until"`
}

// Length returns the gap's duration.
func (g Gap) Length() time.Duration { return g.Until.Sub(g.From) }

// Join returns the gap that spans both, if they are at most so far apart. Otherwise it returns g and false.
func (g Gap) Join(other Gap, apart time.Duration) (_ Gap, joined bool) {
	if other.From.Sub(g.Until) > apart || g.From.Sub(other.Until) > apart {
		return g, false
	}
	if other.From.Before(g.From) {
		g.From = other.From
	}
	if other.Until.After(g.Until) {
		g.Until = other.Until
	}
	return g, true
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

// Total returns the sum of the gaps.
func (all Gaps) Total() (sum time.Duration) {
	for _, g := range all {
		sum += g.Length()
	}
	return sum
}

// With returns the union of the gaps and g, and leaves the receiver as it is. If they become too many, the first one is lengthened by
// the second. That keeps their sum, unless the second is added again.
func (all Gaps) With(g Gap) Gaps {
	if g.Length() <= 0 {
		return all
	}
	var union Gaps
	for _, old := range all {
		var joined bool
		if g, joined = g.Join(old, 0); !joined {
			union = append(union, old)
		}
	}
	union = append(union, g)
	slices.SortFunc(union, func(a, b Gap) int { return a.From.Compare(b.From) })
	if len(union) > maxGaps {
		union[0].Until = union[0].Until.Add(union[1].Length())
		union = slices.Delete(union, 1, 2)
	}
	return union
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
