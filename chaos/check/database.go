package check

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

const oldPrimaryReturns = "old primary returns"

// goesBack reports whether the fault may take the database back in time.
func (f fault) goesBack() bool { return f.Kind == "promote" || f.Kind == "restore" }

// primaryAt is the place of the database's primary at a time.
func (w *world) primaryAt(t time.Time) string {
	if w.Database == nil {
		return database
	}
	primary, other := w.Database.Primary, w.Database.Replica
	for _, f := range w.faults {
		if f.Kind == "promote" && f.from.Before(t) {
			primary, other = other, primary
		}
	}
	return primary
}

// cutsOffPrimary reports whether a fault hits all traffic on a link of the site that has the primary.
func (w *world) cutsOffPrimary(f fault) bool {
	return !strings.Contains(f.Text, ", only ") && (f.parts(w.primaryAt(f.from)) || f.parts(w.primaryAt(f.to)))
}

// failingOver reports whether nodes may have been without a database because of a promotion or a restore. A node does not use
// the database until its replay is complete.
func (w *world) failingOver(s span) bool {
	return slices.ContainsFunc(w.faults, func(f fault) bool {
		return f.goesBack() && s.from.Before(f.to.Add(w.budgets.Replay)) && s.to.After(f.from)
	})
}

// replayDue is when entries that vanished at a time must be back. The budget begins anew at the end of each fault that may
// keep a node from delivering them: a dead node delivers when it runs again.
func (w *world) replayDue(vanished time.Time) time.Time {
	due := vanished.Add(w.budgets.Replay)
	for _, f := range w.faults { // in the order of their beginnings
		if (f.goesBack() || w.disturbsLoad(f) || f.Kind == "names") && f.from.Before(due) {
			due = later(due, f.to.Add(w.budgets.Replay))
		}
	}
	return due
}

// replay: entries that the ledger once had come back in time.
func (w *world) replay() Verdict {
	v := Verdict{Name: Replay, Says: "Money that a promotion or a restore takes from the ledger is back in time",
		Checked: w.Database.Watched, Of: "ledger entries"}
	for _, l := range w.Database.Losses {
		what := fmt.Sprintf("%s vanished from the ledger at %s", entries(l.Entries), clock(l.From))
		switch due := w.replayDue(l.From); {
		case l.To.IsZero():
			what += fmt.Sprintf(", and %d never came back.", l.Missing)
		case l.To.After(due):
			what += fmt.Sprintf(". The last was back after %s; %s are promised.", took(l.To.Sub(l.From)), took(due.Sub(l.From)))
		default:
			continue
		}
		v.Broken = append(v.Broken, Violation{At: l.From, Until: w.until(l.To), What: what})
	}
	return v
}

func (w *world) replayFigure() Figure {
	f := Figure{Says: "From the loss of ledger entries until all are back", Seen: len(w.Database.Losses), Late: len(w.replay().Broken)}
	for _, l := range w.Database.Losses {
		if d := w.until(l.To).Sub(l.From); d > f.Worst {
			f.Worst, f.At, f.Promised = d, l.From, w.replayDue(l.From).Sub(l.From)
		}
	}
	return f
}

// paying is how long a payment may take until it is committed.
const paying = 2 * time.Second

// discarded is a span whose commits a fault has certainly discarded. It is empty for a promotion without lag.
func (w *world) discarded(f fault) (s span) {
	for _, before := range w.faults {
		switch {
		case !before.from.Before(f.from):
		case f.Kind == "restore" && before.Kind == "backup":
			s = span{before.to, f.from}
		case f.Kind == "promote" && before.Kind == "lag" && before.to.After(f.from):
			s = span{before.from, f.from}
		case f.Kind == "promote" && before.goesBack(): // it has ended the lag
			s = span{}
		}
	}
	return s
}

// alarm: an alarm names a span that covers the payments whose commits were discarded.
func (w *world) alarm() Verdict {
	v := Verdict{Name: Alarm, Says: "An alarm names the span in which changes may be lost", Of: "promotions and restores"}
	for _, f := range w.faults {
		discarded := w.discarded(f)
		lost := slices.DeleteFunc(slices.Clone(w.Payments), func(p history.Payment) bool {
			return p.Failure != "" || p.Sent.Before(discarded.from) || p.Sent.Add(paying).After(discarded.to)
		})
		if len(lost) == 0 {
			continue
		}
		v.Checked++
		s := span{lost[0].Sent.Add(paying), lost[len(lost)-1].Sent}
		if !slices.ContainsFunc(w.Database.Alarms, func(a history.Alarm) bool { return a.Seen.After(f.from) && namesSpan(a.What, s) }) {
			v.Broken = append(v.Broken, Violation{At: f.from, Until: f.to, What: fmt.Sprintf(
				"%q discarded the commits from %s to %s, and no alarm says so. %s",
				f.Text, clock(discarded.from), clock(discarded.to), w.wentBackAlarms())})
		}
	}
	return v
}

const wentBack = "went back"

var timestamp = regexp.MustCompile(`(\d{4}-\d\d-\d\d)[ T](\d\d:\d\d:\d\d)`)

// namesSpan reports whether a text says that the database went back, with two times in UTC that enclose s.
func namesSpan(text string, s span) bool {
	var times []time.Time
	for _, match := range timestamp.FindAllStringSubmatch(text, -1) {
		if t, err := time.Parse(time.DateTime, match[1]+" "+match[2]); err == nil {
			times = append(times, t)
		}
	}
	return strings.Contains(text, wentBack) && len(times) >= 2 && !slices.MinFunc(times, time.Time.Compare).After(s.from) &&
		slices.MaxFunc(times, time.Time.Compare).Add(time.Second).After(s.to)
}

func (w *world) wentBackAlarms() string {
	var texts []string
	for _, a := range w.Database.Alarms {
		if strings.Contains(a.What, wentBack) {
			texts = append(texts, a.What)
		}
	}
	if texts == nil {
		return "No alarm said that the database went back."
	}
	return fmt.Sprintf("The alarms were %q.", texts)
}

// fencing: no table of a superseded primary changes.
func (w *world) fencing() Verdict {
	v := Verdict{Name: Fencing, Says: "No node writes to a superseded primary", Checked: len(w.Database.Inspections), Of: "inspections"}
	for _, i := range w.Database.Inspections {
		what := i.Failure
		if len(i.Changed) > 0 {
			what = fmt.Sprintf("After its return the old primary took writes to these tables: %s.", strings.Join(i.Changed, ", "))
		}
		if what != "" {
			v.Broken = append(v.Broken, Violation{At: i.At, Until: i.At, What: what})
		}
	}
	return v
}
