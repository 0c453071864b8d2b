package probe

import (
	"cmp"
	"math/rand/v2"
	"slices"

	"github.com/conclave-voice/conclave/sites/reach"
)

const (
	calmTargets    = 2 // pinged of a site that answers
	suspectTargets = 5 // pinged of a site of which fewer answer
	evidence       = 2 // of them kept for the failures that they have shown
	lateness       = 4 // times the time-out, an answer is waited for
	pingsPerNode   = 7 // under way at once: with DefaultConfig, all whose answers may come yet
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

// ranks are those of the nodes that are pinged already.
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
