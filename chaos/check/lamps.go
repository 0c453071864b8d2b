package check

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

// lights are the lamps that are not dark after each step.
var lights = map[history.Action]map[history.Key]history.Light{
	history.Dial:     {history.Key(history.Receptionist): history.Blinking},
	history.Answer:   {history.Key(history.Receptionist): history.Lit},
	history.Hold:     {history.Key(history.Receptionist): history.Lit},
	history.Park:     {history.SlotKey: history.Lit},
	history.Retrieve: {history.Key(history.Colleague): history.Lit},
	history.Leave:    {history.MessageKey: history.Lit},
	history.Listen:   {history.Key(history.Owner): history.Lit},
}

// lamps judges each lamp between the steps of its day, and from the last step until the end of the run.
func (w *world) lamps() Verdict {
	v := Verdict{Name: Lamps, Says: "Every lamp follows its calls or messages without a new subscription, and none stays lit", Of: "lamps"}
	for _, d := range w.Office.Days {
		var found findings
		v.Checked += len(d.Lamps)
		for _, l := range d.Lamps {
			what := fmt.Sprintf("%s: The %s lamp of the %s at %s", d.Name, l.Key, l.Phone, d.Sites[l.Phone])
			for _, e := range w.lampErrors(d, l) {
				if e.to.After(e.deadline) {
					found.add(string(l.Key)+string(e.after), e.from, "%s was %s for %s after the step %s, and should be %s.",
						what, e.is, took(e.length()), e.after, e.want)
				}
			}
			// After a failed step nothing else is known, but all calls have ended. A message may still wait.
			if n := len(l.Shown); n == 0 {
				found.add("never", w.Office.Until, "%s has never shown anything.", what)
			} else if last := l.Shown[n-1]; last.Light != history.Dark && (l.Key != history.MessageKey || finished(d)) {
				found.add("stays", last.At, "%s is still %s at the end.", what, last.Light)
			}
			if l.Failure != "" {
				found.add("lost", w.Office.Until, "%s has lost its subscription: %s", what, l.Failure)
			}
		}
		v.Broken = append(v.Broken, found.violations()...)
	}
	return v
}

func finished(d history.Day) bool {
	return len(d.Steps) == len(history.Actions) && d.Steps[len(d.Steps)-1].Failure == ""
}

// lampError is a time between two steps in which a lamp was wrong. It is a violation if it lasts beyond the deadline.
type lampError struct {
	span
	after    history.Action
	is, want history.Light
	deadline time.Time
	excused  bool // a fault has moved the deadline
}

func (w *world) lampErrors(d history.Day, l history.Lamp) (all []lampError) {
	for i, s := range d.Steps {
		if s.Failure != "" {
			break
		}
		between, want := span{s.To, w.Office.Until}, cmp.Or(lights[s.Action][l.Key], history.Dark)
		if i+1 < len(d.Steps) {
			between.to = d.Steps[i+1].From
		}
		for k, show := range l.Shown {
			if k > 0 && l.Shown[k-1].Light == show.Light {
				continue
			}
			shown := span{show.At, w.Office.Until}
			if next := slices.IndexFunc(l.Shown[k:], func(s history.Show) bool { return s.Light != show.Light }); next > 0 {
				shown.to = l.Shown[k+next].At
			}
			if e := (lampError{span: cross(shown, between), after: s.Action, is: show.Light, want: want}); e.is != want && e.length() > 0 {
				e.deadline = between.from.Add(w.budgets.Lamp + w.stood.within(e.span))
				w.excuseLamp(&e, d, l)
				all = append(all, e)
			}
		}
	}
	return all
}

// excuseLamp moves the deadline for the faults that explain an error. Any fault may hold a lamp up for a while. Only a partition may
// change it for the worse: a busy lamp is dark for the calls beyond it, and a message lamp does not know of the messages there.
func (w *world) excuseLamp(e *lampError, d history.Day, l history.Lamp) {
	lagging, at := e.from.Before(e.deadline), w.sceneOf(d, history.Parties...)
	source := cmp.Or(d.Sites[history.Party(l.Key)], d.Sites[history.Outsider]) // a parked call and a message are at the caller's site
	for _, f := range w.faults {
		parted := f.between(d.Sites[l.Phone], source)
		until := e.deadline
		switch {
		case !w.noticed(f) || f.from.After(later(e.from, e.deadline)):
		case parted && (e.is == history.Dark || l.Key == history.MessageKey):
			until = f.to.Add(w.budgets.Stale)
		case lagging && (parted || f.touches(scene{nodes: at.nodes})):
			until = f.from.Add(w.budgets.Stale)
		}
		if until.After(e.deadline) {
			e.deadline, e.excused = until, true
		}
	}
}
