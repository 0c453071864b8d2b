package check

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

// Verdict is the result of a check.
type Verdict struct {
	Name    string      `json:"name"`    // one word; stable
	Says    string      `json:"says"`    // the guarantee
	Checked int         `json:"checked"` // how many items were checked; 0 proves nothing
	Of      string      `json:"of"`      // the kind of these items
	Broken  []Violation `json:"broken,omitempty"`
}

// Violation describes a broken guarantee, with its calls and time.
type Violation struct {
	At    time.Time `json:"at"`
	Until time.Time `json:"until"` // At, if it was a moment
	What  string    `json:"what"`
	Calls []int     `json:"calls,omitempty"` // history.Call.ID, the worst affected first
	Room  string    `json:"room,omitempty"`  // its name
	Node  string    `json:"node,omitempty"`
	// Episode is its place in history.Users.Episodes, from 1 on.
	Episode int `json:"episode,omitempty"`
	// Inconclusive is set if it is about timing, and the machine was saturated.
	Inconclusive bool `json:"inconclusive,omitempty"`

	// untimed marks a violation that is not about timing, although others of its check are.
	untimed bool
	// unavailable marks the ledger's only violation that is about timing: payment requests have failed, and the books are right.
	unavailable bool
}

// Describe returns a line for one of the verdict's violations.
func (v Verdict) Describe(b Violation) string {
	if b.Inconclusive {
		return v.Name + " (inconclusive): " + b.What
	}
	return v.Name + ": " + b.What
}

// The names of the verdicts, in the order in which All gives them.
const (
	Focus      = "focus"
	Main       = "main"
	Local      = "local"
	Home       = "home"
	Answers    = "answers"
	Calls      = "calls"
	Silence    = "silence"
	OneWay     = "one-way"
	Gaps       = "gaps"
	Privacy    = "privacy"
	Video      = "video"
	Records    = "records"
	Money      = "money"
	Crashes    = "crashes"
	Leftover   = "leftover"
	Load       = "load"       // only of a run that has a load
	Office     = "office"     // the steps of users or of an office; only of a run that has them
	Drops      = "drops"      // the same
	Audio      = "audio"      // the same
	Lamps      = "lamps"      // the same
	Charges    = "charges"    // the same
	Ledger     = "ledger"     // only with a load, payments, or a database that goes back in time
	Replay     = "replay"     // only if the database goes back in time
	Alarm      = "alarm"      // the same
	Changes    = "changes"    // the same
	Revoked    = "revoked"    // the same
	Fencing    = "fencing"    // only if an old primary returns
	Recordings = "recordings" // only with a recorded room
)

// All judges a run.
func All(run history.Run, b Budgets) []Verdict {
	w := newWorld(run, b)
	h := w.listen()
	all := []Verdict{
		w.oneFocus(), w.oneMain(), w.localOnlyWhenCut(), w.goHome(), w.linearizable(),
		w.callsContinue(), w.silence(h), w.oneWay(h), w.gaps(h), w.privacy(),
		w.records(), w.money(), w.crashes(), w.leftover(),
	}
	if len(run.Rooms) == 0 && run.Users != nil {
		all = []Verdict{w.money(), w.crashes(), w.leftover()}
	}
	if w.hasVideo() {
		all = append(all, w.video())
	}
	if run.Load != nil {
		all = append(all, w.keepsUp())
	}
	if run.Users != nil {
		d := w.newDay()
		all = append(all, d.steps(), d.drops(), d.audio(), d.lamps(), d.charges())
	}
	all = append(all, w.dataVerdicts()...)
	saturated := saturation(w.Machine.Samples, w.faults)
	for i, v := range all {
		v.Broken = append(v.Broken, w.unproven(v, h)...)
		for n, b := range v.Broken {
			v.Broken[n].Inconclusive = inconclusive(v.Name, b, saturated)
		}
		all[i] = v
		slices.SortFunc(v.Broken, func(a, b Violation) int { return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.What, b.What)) })
	}
	return all
}

// dataVerdicts are those about money and recordings that apply to the run.
func (w *world) dataVerdicts() (all []Verdict) {
	wentBack := slices.ContainsFunc(w.faults, fault.goesBack)
	if w.Tariff.PerMinute > 0 && (w.Load != nil || len(w.Payments) > 0 || wentBack) {
		all = append(all, w.ledger())
	}
	if wentBack && w.Database != nil {
		all = append(all, w.replay(), w.alarm())
		if len(w.Database.Changes) > 0 { // the reports of earlier releases have none
			all = append(all, w.changes(), w.revoked())
		}
	}
	if slices.ContainsFunc(w.faults, func(f fault) bool { return f.Kind == oldPrimaryReturns }) && w.Database != nil {
		all = append(all, w.fencing())
	}
	if slices.ContainsFunc(w.Rooms, func(r history.Room) bool { return r.Recorded }) {
		all = append(all, w.recordings())
	}
	return all
}

// Kept reports whether there is no violation, not even an inconclusive one.
func Kept(verdicts []Verdict) bool { return OutcomeOf(verdicts...) == Passed }

// crashes checks for processes that exited by themselves. They are restarted, so callers may notice little.
func (w *world) crashes() Verdict {
	v := Verdict{Name: Crashes, Says: "No node crashes or has a data race", Of: "nodes"}
	for _, s := range w.Sites {
		v.Checked += len(s.Nodes)
	}
	for _, l := range w.Logs {
		if l.Crash {
			v.Broken = append(v.Broken, Violation{At: l.At, Until: l.At, What: fmt.Sprintf("%s: %s (%s)", l.Node, l.Text, l.File), Node: l.Node})
		}
	}
	return v
}

// leftover checks for remnants after the run.
func (w *world) leftover() Verdict {
	v := Verdict{Name: Leftover, Says: "After the end nothing is left: no call, seat, port, reservation or record under way",
		Checked: max(w.Looked, len(w.Left)), Of: "rules and figures"}
	for _, l := range w.Left {
		v.Broken = append(v.Broken, Violation{At: w.Ended, Until: w.Ended, What: fmt.Sprintf("%s: %s: %s", l.Where, l.Rule, l.What), Node: l.Where})
	}
	return v
}

// clock formats a time without its date, because a run is within one day.
func clock(t time.Time) string { return t.Format("15:04:05.0") }

// took formats a duration.
func took(d time.Duration) string {
	if d < time.Minute {
		return fmt.Sprintf("%.1f s", d.Seconds())
	}
	return fmt.Sprintf("%d:%02d min", int(d.Minutes()), int(d.Seconds())%60)
}

// name describes a call for messages.
func (c *call) name() string {
	return fmt.Sprintf("call %d (%s at %s%s)", c.ID, cmp.Or(c.From, "no number"), cmp.Or(c.Node, c.Site), via(c.Endpoint))
}

func via(endpoint string) string {
	if endpoint == "" {
		return ""
	}
	return " via " + endpoint
}

// several is "1 call", "2 calls".
func several(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}

// promised describes a budget and its reason.
func promised(kind string, d time.Duration) string {
	if kind == "" {
		return took(d) + " are promised, for nothing was broken there"
	}
	return fmt.Sprintf("%s are promised after the fault “%s”", took(d), kind)
}
