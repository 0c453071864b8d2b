package copies

import (
	"cmp"
	"slices"

	"github.com/conclave-voice/conclave/internal/rendezvous"
	"github.com/conclave-voice/conclave/store"
)

// This file decides where a segment belongs. It does no I/O.

// presence is another node's state, as this node sees it.
type presence int

const (
	gone presence = iota // removed, or down for so long that its copies are replaced
	down                 // its copies still count, so that a reboot moves no data
	up
)

// view is the cluster as one node sees it at one time.
type view struct {
	self     store.Place
	wanted   int // holders of each segment
	presence map[store.Place]presence
	unknown  presence      // of a node that is not in presence
	targets  []store.Place // nodes that take copies now
}

// holding returns this node, and the other holders that are at least so present.
func (v view) holding(s segment, least presence) []store.Place {
	list := []store.Place{v.self}
	for _, h := range s.holders {
		p, known := v.presence[h]
		if !known {
			p = v.unknown
		}
		if p >= least {
			list = append(list, h)
		}
	}
	return list
}

// destinations returns the nodes to try for one more copy, the best first. It returns none if the segment has enough copies, or
// if another holder is to send it.
func (v view) destinations(s segment) []store.Place {
	holders := v.holding(s, down)
	short := len(holders) < v.wanted
	if !short && (v.wanted == 1 || severalSites(holders)) {
		return nil
	}
	var newSites, sameSites []store.Place
	for _, t := range v.targets {
		switch {
		case !slices.ContainsFunc(holders, func(h store.Place) bool { return h.Site == t.Site }):
			newSites = append(newSites, t)
		case short && !slices.Contains(holders, t):
			sameSites = append(sameSites, t)
		}
	}
	if len(newSites)+len(sameSites) == 0 || slices.MinFunc(v.holding(s, up), s.compare) != v.self {
		return nil
	}
	slices.SortFunc(newSites, s.compare)
	slices.SortFunc(sameSites, s.compare)
	return append(newSites, sameSites...)
}

// surplus reports whether the segment is as safe without this node's copy. Only holders that rank before this node count, so
// nodes that decide at the same time never all delete theirs.
func (v view) surplus(s segment) bool {
	if len(s.holders) < v.wanted {
		return false
	}
	live := v.holding(s, up)
	better := slices.DeleteFunc(slices.Clone(live), func(h store.Place) bool { return s.compare(h, v.self) >= 0 })
	return len(better) >= v.wanted && (v.wanted == 1 || severalSites(better) || !severalSites(append(better, v.self)))
}

// compare ranks nodes as holders of the segment, in the same order at every node: its writer, nodes of other sites, nodes of the
// writer's site. Rendezvous hashing breaks ties, and spreads the copies evenly.
func (s segment) compare(a, b store.Place) int {
	class := func(p store.Place) int {
		switch {
		case p == s.writer:
			return 0
		case p.Site != s.writer.Site:
			return 1
		}
		return 2
	}
	if order := cmp.Compare(class(a), class(b)); order != 0 {
		return order
	}
	score := func(p store.Place) uint64 {
		return rendezvous.ScoreSHA(string(s.Segment) + "/" + p.Site + "/" + p.Node)
	}
	return cmp.Compare(score(a), score(b))
}

func severalSites(nodes []store.Place) bool {
	return slices.ContainsFunc(nodes, func(p store.Place) bool { return p.Site != nodes[0].Site })
}
