package check

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

// Setback is a user's call that Totals counts as failed or dropped.
type Setback struct {
	At      time.Time
	Dropped bool
	Excused bool // by a fault, so that it is no violation
	What    string
}

// Setbacks lists those of a run, in order.
func Setbacks(run history.Run, b Budgets) (all []Setback) {
	if run.Users == nil {
		return nil
	}
	d := newWorld(run, b).newDay()
	for _, s := range d.stories {
		if setback, has := d.setbackOf(s); has {
			all = append(all, setback)
		}
	}
	slices.SortFunc(all, func(a, b Setback) int { return a.At.Compare(b.At) })
	return all
}

func (d day) setbackOf(s *story) (b Setback, has bool) {
	last := len(s.Steps) - 1
	step := s.Steps[last]
	reason := step.Failure
	switch {
	case s.dropped():
		b = Setback{At: s.Loss.At, Dropped: true, Excused: d.mayDrop(s)}
	case s.done == last && (s.Loss != nil || setsUp(step.Verb)):
		b = Setback{At: step.From, Excused: d.mayFail(s, step)}
	case s.Loss != nil:
		b = Setback{At: s.Loss.At, Excused: d.mayFail(s, history.Step{From: s.Loss.At.Add(-s.budgets.Enter)})}
	default:
		return b, false
	}
	if s.Loss != nil {
		reason = s.party(s.Loss.Leg) + ": " + s.Loss.Reason
	}
	b.What = s.violation(last, span{}, "%s", reason).What
	return b, true
}
