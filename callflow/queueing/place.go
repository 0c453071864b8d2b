package queueing

import (
	"cmp"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// Part is what a call does in a queue.
type Part string

const (
	Waits    Part = "waits"
	Absent   Part = "absent" // it has hung up, and is to be called back
	Agent    Part = "agent"  // waits for a caller
	Attended Part = "talks"  // a caller with an agent
)

// Place is that of a call in a queue. Queue is the name of an application's queue, or the id of a group. Its JSON is the format
// between nodes.
type Place struct {
	Queue    string       `json:"Queue"`
	Call     store.CallID `json:"Call"`
	Part     Part         `json:"Part"`
	Priority int          `json:"Priority,omitempty"`
	Since    time.Time    `json:"Since"`
}

// Queue is what all nodes in reach know of one. Its lists are shared, and not to be written to.
type Queue struct {
	Name    string
	Callers []Place // the next one first
	Agents  []Place // who has waited longest first
	Talking int
}

func inTurn(a, b Place) int {
	return cmp.Or(cmp.Compare(a.Queue, b.Queue), cmp.Compare(a.Priority, b.Priority), a.Since.Compare(b.Since), cmp.Compare(a.Call, b.Call))
}

// Position is how many callers are before one, and how many there are with it. The queue need not know of it yet.
func (q Queue) Position(p Place) (before, all int) {
	before, known := slices.BinarySearchFunc(q.Callers, p, inTurn)
	if known {
		return before, len(q.Callers)
	}
	return before, len(q.Callers) + 1
}

// Assemble sorts places into queues, by name. A call that two nodes report counts once.
func Assemble(places []Place) (list []Queue) {
	slices.SortFunc(places, inTurn)
	for _, p := range slices.CompactFunc(places, func(a, b Place) bool { return a.Call == b.Call }) {
		if len(list) == 0 || list[len(list)-1].Name != p.Queue {
			list = append(list, Queue{Name: p.Queue})
		}
		switch q := &list[len(list)-1]; p.Part {
		case Agent:
			q.Agents = append(q.Agents, p)
		case Attended:
			q.Talking++
		default:
			q.Callers = append(q.Callers, p)
		}
	}
	return list
}
