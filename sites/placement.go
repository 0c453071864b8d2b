package sites

import (
	"cmp"
	"slices"

	"github.com/conclave-voice/conclave/internal/rendezvous"
	"github.com/conclave-voice/conclave/store"
)

// Node is the state of a node that the placement of conferences needs.
type Node struct {
	store.Place
	Incarnation uint64
	Alive       bool
	Draining    bool
	Hosts       bool // its role allows it to host conferences
	Seats       int  // current participants
	Capacity    int  // maximum participants; 0: no limit
}

// choices is among how many nodes a room's conference is placed by load. A few, so that
// rooms find their node again, and loads even out all the same.
const choices = 3

// candidates are the nodes of the site that may host the room, the best first: the least
// loaded of a few that the room's name picks, then the others.
func candidates(nodes []Node, self store.Place, room store.RoomID) []Node {
	var list []Node
	for _, n := range of(nodes, self.Site, room) {
		if n.Alive && !n.Draining && n.Hosts {
			list = append(list, n)
		}
	}
	slices.SortStableFunc(first(list, choices), func(a, b Node) int { return cmp.Compare(a.load(), b.load()) })
	return list
}

// prefer puts those first that are among the places, unless they are full.
func prefer(list []Node, places []store.Place) {
	rank := func(n Node) int { return weight(n.load() < full && slices.Contains(places, n.Place)) }
	slices.SortStableFunc(list, func(a, b Node) int { return cmp.Compare(rank(b), rank(a)) })
}

// full is the load of a node that can have no more.
const full = 20

// load is how full the node is, in steps up to full, so that a seat more or less moves no
// room.
func (n Node) load() int {
	return full * n.Seats / cmp.Or(n.Capacity, 1000)
}

// of are the nodes of a site in the room's order (rendezvous hashing): the same at every
// node, and another for each room.
func of(nodes []Node, site string, room store.RoomID) []Node {
	var list []Node
	for _, n := range nodes {
		if n.Site == site {
			list = append(list, n)
		}
	}
	slices.SortFunc(list, func(a, b Node) int {
		if a.Alive != b.Alive {
			return cmp.Compare(weight(b.Alive), weight(a.Alive))
		}
		return cmp.Or(cmp.Compare(score(b, room), score(a, room)), cmp.Compare(a.Node, b.Node))
	})
	return list
}

func weight(b bool) int {
	if b {
		return 1
	}
	return 0
}

func score(n Node, room store.RoomID) uint64 { return rendezvous.Score(string(room), n.Node) }

func first(list []Node, n int) []Node { return list[:min(n, len(list))] }
