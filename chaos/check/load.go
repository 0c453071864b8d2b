package check

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

// keepsUp judges the load: while the database is reachable, no call is refused or needs offline credit, and all usage
// records are stored soon after the last call.
func (w *world) keepsUp() Verdict {
	return Verdict{Name: Load, Says: "Under load no call is refused or needs offline credit, and usage records are stored in time",
		Checked: len(w.Load.Calls), Of: "load calls", Broken: slices.Concat(w.offlineStays(), w.failedLoadCalls(), w.lateRecords())}
}

// loadExcused reports whether a fault explains trouble with the load. Its rooms are at all sites, so any fault that callers
// may notice counts. Mere delay on the way to the database does not.
func (w *world) loadExcused(s span) bool {
	return slices.ContainsFunc(w.faults, func(f fault) bool {
		return w.disturbsLoad(f) && s.from.Before(f.to.Add(w.budgets.Return)) && s.to.After(f.from)
	})
}

func (w *world) disturbsLoad(f fault) bool { return w.noticed(f) || f.Kind == "database" }

// perNode merges events into one violation for each node.
type perNode map[string]*nodeEvents

type nodeEvents struct {
	span
	count int
	first string // details of the first event
}

func (p perNode) add(node string, s span, count int, details string) {
	e := p[node]
	if e == nil {
		e = &nodeEvents{span: s, first: details}
		p[node] = e
	}
	e.from, e.to, e.count = earlier(e.from, s.from), later(e.to, s.to), e.count+count
}

func (p perNode) violations(what func(node string, e *nodeEvents) string) (broken []Violation) {
	for _, node := range slices.Sorted(maps.Keys(p)) {
		broken = append(broken, Violation{At: p[node].from, Until: p[node].to, Node: node, What: what(node, p[node])})
	}
	return broken
}

func (w *world) offlineStays() []Violation {
	offline := perNode{}
	for _, o := range w.Load.Offline {
		if s := (span{o.From, o.To}); !w.loadExcused(s) && !w.failingOver(s) {
			offline.add(o.Node, s, o.Stays, "")
		}
	}
	broken := offline.violations(func(node string, e *nodeEvents) string {
		return fmt.Sprintf("%s used offline credit for %s although the database was reachable.", node, several(e.count, "stay"))
	})
	last := w.lastLoadCall()
	for _, node := range w.Load.Unread {
		if !w.loadExcused(span{last, w.Ended}) {
			broken = append(broken, Violation{At: last, Until: last, Node: node,
				What: fmt.Sprintf("The metrics of %s could not be read, so its use of offline credit is unknown.", node)})
		}
	}
	return broken
}

func (w *world) failedLoadCalls() []Violation {
	failed := perNode{}
	for _, c := range w.Load.Calls {
		s := span{c.Dialed, c.Ended}
		excused := w.loadExcused(s)
		if !c.Answered.IsZero() { // only trouble at its own node, or on the way there, may end a call
			excused = w.broken(s.from, s.to, scope{nodes: []string{c.Node}}) || w.cutOff(c.Location, c.Node, s)
		}
		if c.Failure != "" && !excused {
			failed.add(c.Node, s, 1, fmt.Sprintf("%s%s (%s)", c.From, via(c.Endpoint), c.Failure))
		}
	}
	return failed.violations(func(node string, e *nodeEvents) string {
		return fmt.Sprintf("%s refused or dropped %s although nothing was broken, first that of %s.", node, several(e.count, "call"), e.first)
	})
}

// unseatedLoadCalls waited for a seat until they hung up, although no fault explains that.
func (w *world) unseatedLoadCalls() []Violation {
	unseated := perNode{}
	for _, c := range w.Load.Calls {
		if c.Unseated && !w.lostNode(c) && !w.mayNotHaveEntered(c) {
			unseated.add(c.Node, span{c.Answered, c.Ended}, 1, fmt.Sprintf("%s, for %s", c.From, took(c.Ended.Sub(c.Answered))))
		}
	}
	return unseated.violations(func(node string, e *nodeEvents) string {
		return fmt.Sprintf("%s answered %s that never got a seat, first that of %s.", node, several(e.count, "call"), e.first)
	})
}

func (w *world) lateRecords() []Violation {
	last, deadline, late := w.lastLoadCall(), w.storeDeadline(), perNode{}
	for _, c := range w.Load.Calls {
		if w.isLate(c, deadline) {
			late.add(c.Node, span{deadline, w.until(c.Stored)}, 1, c.From)
		}
	}
	return late.violations(func(node string, e *nodeEvents) string {
		return fmt.Sprintf("The database lacked the usage records of %s at %s %s after the last call, first that of %s.",
			several(e.count, "call"), node, took(deadline.Sub(last)), e.first)
	})
}

// isLate is false for a call whose node was lost meanwhile: its BYE may have reached nobody.
func (w *world) isLate(c history.LoadCall, deadline time.Time) bool {
	if c.Answered.IsZero() || c.Unseated || w.lostNode(c) {
		return false
	}
	return c.Stored.IsZero() && !w.mayNotHaveEntered(c) || c.Stored.After(deadline)
}

// lostNode reports whether a call's node was down or out of its reach at some time.
func (w *world) lostNode(c history.LoadCall) bool {
	s := span{c.Dialed, c.Ended.Add(w.budgets.Record)}
	return w.unavailable[c.Node].within(s) > 0 || w.cutOff(c.Location, c.Node, s)
}

func (w *world) lastLoadCall() (last time.Time) {
	for _, c := range w.Load.Calls {
		last = later(last, c.Ended)
	}
	return last
}

// storeDeadline is when all usage records of the load are due. Nodes get time to recover from a fault that ended late.
func (w *world) storeDeadline() time.Time {
	from := w.lastLoadCall()
	for _, f := range w.faults {
		if w.disturbsLoad(f) {
			from = later(from, f.to.Add(w.budgets.Return))
		}
		if f.goesBack() {
			from = later(from, f.to.Add(w.budgets.Replay-w.budgets.Stored))
		}
	}
	return from.Add(w.budgets.Stored)
}

// loadFigures are the slowest answer and the latest usage record.
func (w *world) loadFigures() []Figure {
	last, deadline := w.lastLoadCall(), w.storeDeadline()
	answer := Figure{Says: "Load: from dialling to the answer"}
	stored := Figure{Says: "Load: from the last call until a usage record is stored", Promised: deadline.Sub(last)}
	for _, c := range w.Load.Calls {
		if c.Answered.IsZero() {
			continue
		}
		answer.Seen++
		stored.Seen++
		if d := c.Answered.Sub(c.Dialed); d > answer.Worst {
			answer.Worst, answer.At = d, c.Dialed
		}
		if d := w.until(c.Stored).Sub(last); d > stored.Worst {
			stored.Worst, stored.At = d, last
		}
		if w.isLate(c, deadline) {
			stored.Late++
		}
	}
	return []Figure{answer, stored}
}
