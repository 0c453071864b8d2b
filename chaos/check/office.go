package check

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

// office judges the days: each step succeeds in time, and between the steps the parties hear what they should.
func (w *world) office() Verdict {
	v := Verdict{Name: Office, Says: "Calls are answered, held, parked, retrieved and transferred, and their messages are heard", Of: "steps"}
	for _, d := range w.Office.Days {
		wrong := func(s span, format string, args ...any) {
			v.Broken = append(v.Broken, Violation{At: s.from, Until: s.to, What: d.Name + ": " + fmt.Sprintf(format, args...)})
		}
		v.Checked += len(d.Steps)
		for _, s := range d.Steps {
			if during := (span{s.From, s.To}); s.Failure != "" {
				wrong(during, "The step %s failed: %s", s.Action, s.Failure)
			} else if late, budget := w.stepDelay(d, s); late > budget {
				wrong(during, "The step %s took %s beside ringing and prompts; %s are promised.", s.Action, took(late), took(budget))
			}
		}
		if n := len(d.Steps); n < len(history.Actions) && (n == 0 || d.Steps[n-1].Failure == "") {
			wrong(span{w.Ended, w.Ended}, "The step %s was never taken.", history.Actions[n])
		}
		for _, g := range w.officeGaps(d) {
			if g.length() > g.budget {
				wrong(g.span, "The %s did not hear the %s for %s; %s.", g.who, g.whom, took(g.length()), promised(g.after, g.budget))
			}
		}
	}
	return v
}

// sceneOf has the sites of some of a day's phones, and all their nodes, because any of them may have a part of the call.
func (w *world) sceneOf(d history.Day, parties ...history.Party) (s scene) {
	for _, party := range parties {
		if site, has := d.Sites[party]; has {
			s = s.and(scene{[]string{site}, w.nodes[site]})
		}
	}
	return s
}

// stepDelay is how long a step has waited for the system, and how long it may.
func (w *world) stepDelay(d history.Day, s history.Step) (delay, budget time.Duration) {
	during := span{s.From, s.To}
	if budget = w.budgets.Enter; w.withoutDatabase(during) {
		budget += w.budgets.Unsure
	}
	at := w.sceneOf(d, history.Parties...)
	for _, f := range w.faults {
		if w.noticed(f) && f.touches(at) {
			budget += max(0, cross(span{f.from, f.from.Add(f.budget)}, during).length())
		}
	}
	return during.length() - s.Waits - w.stood.within(during), budget
}

// officeGap is a time in which a party did not hear what it should.
type officeGap struct {
	span
	who, whom history.Party
	after     string // the kind of fault that excuses it, if any
	budget    time.Duration
}

func (w *world) officeGaps(d history.Day) (all []officeGap) {
	for _, h := range d.Hearing {
		for _, s := range (spans{{h.From, h.To}}).without(w.spans(h.Heard)).without(w.stood) {
			until, kind := w.excuse(s.from, w.sceneOf(d, h.Who, h.Whom))
			all = append(all, officeGap{s, h.Who, cmp.Or(h.Whom, "music"), kind, until.Sub(s.from)})
		}
	}
	return all
}

// auditOffice expects one charge for each outside call, however often it was parked and transferred, and no other.
func (w *world) auditOffice(found *findings) {
	charges := map[string][]history.Charge{}
	for _, c := range w.Office.Charges {
		charges[c.Called] = append(charges[c.Called], c)
	}
	for _, d := range w.Office.Days {
		if d.Answered.IsZero() {
			continue
		}
		own, lasted := charges[d.Number], d.Ended.Sub(d.Answered)
		delete(charges, d.Number)
		if len(own) != 1 {
			found.add("office call", d.Answered, "The call of %s is charged %d times.", d.Name, len(own))
			continue
		}
		switch c := own[0]; {
		case (c.Lasted - lasted).Abs() > w.budgets.Record:
			found.add("office time", d.Answered, "The call of %s lasted %s, and is charged for %s.", d.Name, took(lasted), took(c.Lasted))
		case c.Charged != c.Amount || c.Amount < w.price(c.Lasted-time.Second) || c.Amount > w.price(c.Lasted+time.Second):
			found.add("office price", d.Answered, "The call of %s costs %s, and the ledger took %s; the tariff says %s.",
				d.Name, sum(c.Amount), sum(c.Charged), sum(w.price(c.Lasted)))
		}
	}
	for _, called := range slices.Sorted(maps.Keys(charges)) {
		c := charges[called][0]
		found.add("office stray", c.Began, "A call to %s costs %s, and should be free.", called, sum(c.Amount))
	}
}

// officeFigures are the slowest step, the longest gap and the slowest lamp.
func (w *world) officeFigures() []Figure {
	step := Figure{Says: "Office: a step, without ringing and prompts", Promised: w.budgets.Enter}
	gap := Figure{Says: "Office: an audio gap between two steps"}
	lamp := Figure{Says: "Office: from a step until a lamp follows, without a fault", Promised: w.budgets.Lamp}
	for _, d := range w.Office.Days {
		for _, s := range d.Steps {
			delay, budget := w.stepDelay(d, s)
			step.count(s.From, delay, delay > budget)
		}
		for _, g := range w.officeGaps(d) {
			gap.count(g.from, g.length(), g.length() > g.budget)
		}
		for _, l := range d.Lamps {
			for _, e := range w.lampErrors(d, l) {
				if !e.excused {
					lamp.count(e.from, e.length(), e.to.After(e.deadline))
				}
			}
		}
	}
	return []Figure{step, gap, lamp}
}

func (f *Figure) count(at time.Time, d time.Duration, late bool) {
	if f.Seen++; late {
		f.Late++
	}
	if d > f.Worst {
		f.Worst, f.At = d, at
	}
}
