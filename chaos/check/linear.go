package check

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/conclave-voice/conclave/chaos/history"
)

// owner is a room's focus, as the clients of one registry see it. A replaced or released epoch never returns.
type owner struct {
	node  string // empty: nobody
	epoch uint64 // the highest that was seen
}

// accepts reports whether a response is valid in this state, and returns the next state. A lookup may assign an owner, and owners leave
// spontaneously, so a higher epoch is always valid.
func (o owner) accepts(l history.Locate) (bool, owner) {
	switch {
	case l.Node == "":
		return true, owner{epoch: o.epoch}
	case l.Epoch > o.epoch:
		return true, owner{l.Node, l.Epoch}
	}
	return l.Node == o.node && l.Epoch == o.epoch, o
}

var ownership = porcupine.Model{
	Init: func() any { return owner{} },
	Step: func(state, _, output any) (bool, any) { return state.(owner).accepts(output.(history.Locate)) },
}

const (
	// searchTimeout limits the search for a linearization, per room.
	searchTimeout = 10 * time.Second
	// ownEpochs is the lower bound of epochs that a node assigns itself without a registry. They are timestamps in microseconds, which no
	// registry reaches.
	ownEpochs = 1 << 40
)

// linearizable checks that the focus lookups of each room are linearizable.
func (w *world) linearizable() Verdict {
	v := Verdict{Name: Answers, Says: "Focus lookups are linearizable across sites: none returns a focus that was replaced", Of: "answers"}
	type registry struct{ room, site string }
	asked := map[registry][]history.Locate{}
	for _, l := range w.Locates {
		// An unanswered lookup may have had any effect, but none that the others must see.
		if l.Told.IsZero() || l.Epoch >= ownEpochs {
			continue
		}
		r := registry{w.room(l.Room), cmp.Or(w.siteOf[l.Node], l.Site)}
		asked[r] = append(asked[r], l)
	}
	for r, answers := range asked {
		slices.SortFunc(answers, func(a, b history.Locate) int { return a.Told.Compare(b.Told) })
		switch ordered(answers) {
		case porcupine.Ok:
			v.Checked += len(answers)
		case porcupine.Illegal:
			v.Checked += len(answers)
			v.Broken = append(v.Broken, firstWrong(r.room, answers))
		}
	}
	return v
}

// ordered searches for a linearization. Of one owner's lookups, only the first answered and the last requested constrain others; the rest
// would only cost time.
func ordered(answers []history.Locate) porcupine.CheckResult {
	type bounds struct{ told, asked history.Locate }
	owners := map[owner]bounds{}
	var ops []porcupine.Operation
	add := func(l history.Locate) {
		ops = append(ops, porcupine.Operation{ClientId: len(ops), Output: l, Call: l.Asked.UnixNano(), Return: l.Told.UnixNano()})
	}
	for _, l := range answers {
		o := owner{l.Node, l.Epoch}
		known, seen := owners[o]
		switch {
		case l.Node == "":
			add(l)
			continue
		case !seen:
			known = bounds{l, l}
		}
		if l.Told.Before(known.told.Told) {
			known.told = l
		}
		if l.Asked.After(known.asked.Asked) {
			known.asked = l
		}
		owners[o] = known
	}
	for _, b := range owners {
		add(b.told)
		add(b.asked)
	}
	return porcupine.CheckOperationsTimeout(ownership, ops, searchTimeout)
}

// firstWrong finds the first response that breaks linearizability.
func firstWrong(room string, answers []history.Locate) Violation {
	n := sort.Search(len(answers)-1, func(n int) bool { return ordered(answers[:n+1]) != porcupine.Ok })
	wrong := answers[n]
	v := Violation{At: wrong.Asked, Until: wrong.Told, Room: room, Node: wrong.Node,
		What: fmt.Sprintf("Site %s, queried at %s for the focus of room %s, said %s.", wrong.Site, clock(wrong.Asked), room, owned(wrong))}
	for _, other := range answers[:n] {
		if other.Told.Before(wrong.Asked) && (other.Epoch > wrong.Epoch || other.Epoch == wrong.Epoch && other.Node != wrong.Node) {
			v.What += fmt.Sprintf(" But at %s site %s had already said %s.", clock(other.Told), other.Site, owned(other))
			break
		}
	}
	return v
}

func owned(l history.Locate) string {
	if l.Node == "" {
		return "nobody"
	}
	return fmt.Sprintf("%s, epoch %d", l.Node, l.Epoch)
}
