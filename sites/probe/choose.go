package probe

import (
	"cmp"
	"math/rand/v2"
	"slices"

	"github.com/conclave-voice/conclave/sites/reach"
)

const (
	calmTargets    = 2 // nodes pinged at a responsive site
	suspectTargets = 5 // nodes pinged if fewer respond
	evidence       = 2 // of those, kept because of their failures
	lateness       = 4 // how long a response is awaited, in timeouts
	pingsPerNode   = 7 // in flight; with DefaultConfig, all that may still be answered
	queriesPerSite = 3 // to other sites about one
)

// choose returns the targets of a site to ping next.
//
// While two pinged nodes respond, it keeps them; they differ between probers, because the first choice is random. Otherwise it picks five:
// those that failed most, because a verdict needs their failures; those with fewer than maxFailures failures in a row; and then new ones,
// live ones first, so that the last responding node of a large site is found.
func choose(targets []Target, st reach.Status, maxFailures int) []Target {
	order := ranks(st, maxFailures)
	rank := func(t Target) int {
		if r, pinged := order[t.Node]; pinged {
			return r
		}
		if t.Alive {
			return rankNewAlive
		}
		return rankNew
	}
	targets = slices.Clone(targets)
	rand.Shuffle(len(targets), func(i, j int) { targets[i], targets[j] = targets[j], targets[i] })
	slices.SortStableFunc(targets, func(a, b Target) int { return cmp.Compare(rank(a), rank(b)) })
	most := calmTargets
	if len(st.Nodes) > 0 && st.Own != reach.Unknown {
		for _, t := range targets[:min(calmTargets, len(targets))] {
			if rank(t) != rankAnswering {
				most = suspectTargets
			}
		}
	}
	return targets[:min(most, len(targets))]
}

// The order in which targets are taken.
const (
	rankAnswering = iota
	rankEvidence
	rankTried
	rankNewAlive
	rankNew
	rankGivenUp
)

// ranks returns the ranks of the nodes that are already being pinged.
func ranks(st reach.Status, maxFailures int) map[string]int {
	nodes := slices.Clone(st.Nodes)
	slices.SortStableFunc(nodes, func(a, b reach.NodeStatus) int { return cmp.Compare(b.Failures, a.Failures) })
	order := map[string]int{}
	for i, n := range nodes {
		switch {
		case n.Failures == 0 && !n.Answered.IsZero():
			order[n.Node] = rankAnswering
		case i < evidence:
			order[n.Node] = rankEvidence
		case n.Failures < maxFailures:
			order[n.Node] = rankTried
		default:
			order[n.Node] = rankGivenUp
		}
	}
	return order
}
