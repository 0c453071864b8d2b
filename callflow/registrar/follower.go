package registrar

import (
	"maps"
	"slices"
	"time"
)

// bindingsPerPage keeps a page within the size limit of an RPC.
const bindingsPerPage = 250

// Cursor is a position in the changes of one incarnation of a node. Its JSON is the format between nodes, as is that of Poll and Page.
type Cursor struct {
	Incarnation uint64 `json:"Run"`
	Position    uint64 `json:"Place"`
}

// Poll asks a node for its changes.
type Poll struct {
	Cursor
	// Direct has the incarnations of the asking node and of those that it polls. It needs no copies of their changes, which would grow with
	// the square of a site's nodes. An incarnation is a start time in microseconds, so it identifies a node.
	Direct []uint64 `json:"Direct,omitempty"`
}

// Page is the answer to a Poll.
type Page struct {
	Bindings []Binding `json:"Bindings"`
	Next     Cursor    `json:"Next"`
}

// Answer answers a poll at the node of an incarnation.
func (t *Table) Answer(p Poll, incarnation uint64) (page Page) {
	page.Next.Incarnation = incarnation
	if p.Incarnation != incarnation {
		p.Position = 0
	}
	page.Bindings, page.Next.Position = t.since(nil, p.Position, bindingsPerPage, p.Direct)
	return page
}

// Follower copies the changes of a site's other nodes into a table. Use it from one goroutine.
type Follower[Node comparable] struct {
	Table       *Table
	Incarnation uint64 // of this node
	Ask         func(Node, Poll) (Page, error)

	direct  []uint64 // the nodes that have answered in the last round
	cursors map[Node]Cursor
	// confirmed are earlier cursors. What was left out before them has since come from its source.
	confirmed map[Node]Cursor
}

// Round fetches all changes of the nodes. If one has failed, left or restarted, the next round gets its last changes from the others.
func (f *Follower[Node]) Round(nodes []Node, now time.Time) {
	next, answered := map[Node]Cursor{}, []uint64{f.Incarnation}
	maps.Copy(next, f.cursors)
	for _, node := range nodes {
		var complete bool
		if next[node], complete = f.pull(node, now); complete {
			answered = append(answered, next[node].Incarnation)
		}
	}
	switch {
	case slices.ContainsFunc(f.direct, func(source uint64) bool { return !slices.Contains(answered, source) }):
		f.cursors, f.direct = f.confirmed, answered[:1]
	case len(f.direct) <= 1: // nothing of others was left out, so nodes that keep timing out still make progress
		f.cursors, f.confirmed, f.direct = next, next, answered
	default:
		f.cursors, f.confirmed, f.direct = next, f.cursors, answered
	}
}

func (f *Follower[Node]) pull(node Node, now time.Time) (next Cursor, complete bool) {
	for next = f.cursors[node]; !complete; {
		page, err := f.Ask(node, Poll{next, f.direct})
		if err != nil {
			break
		}
		f.Table.learn(page.Bindings, page.Next.Incarnation, now)
		next, complete = page.Next, len(page.Bindings) < bindingsPerPage
	}
	return next, complete
}
