package report

import (
	"fmt"
	"html/template"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/chaos/check"
	"github.com/conclave-voice/conclave/chaos/history"
)

// page is the template's data.
type page struct {
	Style    template.CSS
	Run      history.Run
	State    string // one of states
	Machine  string
	Headline string
	Unproven int // guarantees with nothing to check
	Summary  string
	Facts    []fact
	Timeline drawing
	Verdicts []verdict
	Figures  []figure
	Setbacks []check.Setback
	Missed   []history.Fault
	Rooms    []roomView
	Omitted  int // rooms that are not in Rooms
	Logs     []history.LogLine
	MoreLogs int // lines that are not in Logs
}

// states are the CSS classes of the outcomes.
var states = map[check.Outcome]string{check.Passed: "kept", check.Inconclusive: "inconclusive", check.Failed: "broken"}

// fact is a number of the run.
type fact struct{ Value, Says string }

// verdict is a check's verdict, with a word for its outcome.
type verdict struct {
	check.Verdict
	State string // one of states, or unproven
	Wrong []*violation
}

// violation has a number on the page, by which the timeline refers to it.
type violation struct {
	check.Violation
	Number int
	Mark   int               // the number of the mark in the timeline under which it is
	Log    []history.LogLine // the nodes' log lines around it
	More   int               // lines that are not in Log
	Shown  []int             // its calls that the page has
}

func (v *violation) title() string { return fmt.Sprintf("%d: %s", v.Number, v.What) }

// Lasted returns the duration, or "" for an instant.
func (v *violation) Lasted() string {
	if d := v.Until.Sub(v.At); d > 0 {
		return took(d)
	}
	return ""
}

// figure is a budget with how much of it was used, in percent of the bar.
type figure struct {
	check.Figure
	Used, Limit float64
}

// Limits of a page. The JSON has everything.
const (
	maxRooms = 150
	maxCalls = 200 // of a room
	maxLines = 40  // of logs, at a violation
	maxLogs  = 500 // in all
	around   = 5 * time.Second
)

func newPage(run history.Run, verdicts []check.Verdict, b check.Budgets) page {
	figures, breaks := check.Seen(run, b)
	a := &renderer{Run: run, breaks: map[int][]check.Break{}}
	for _, b := range breaks {
		a.breaks[b.Call] = append(a.breaks[b.Call], b)
	}
	p := page{Style: template.CSS(style), Run: run, State: states[check.OutcomeOf(verdicts...)], Machine: Machine(run),
		Figures: bars(figures)}
	for _, v := range verdicts {
		known := verdict{Verdict: v, State: states[check.OutcomeOf(v)]}
		if len(v.Broken) == 0 && v.Checked == 0 {
			known.State = "unproven"
		}
		for _, broken := range v.Broken {
			next := &violation{Violation: broken, Number: len(a.wrong) + 1}
			next.Log, next.More = a.logAround(broken)
			known.Wrong, a.wrong = append(known.Wrong, next), append(a.wrong, next)
		}
		p.Verdicts = append(p.Verdicts, known)
	}
	a.scale = a.times()
	a.gather()
	p.Headline, p.Unproven = headline(p.Verdicts)
	p.Summary = a.summary(p.Figures)
	p.Facts = a.facts(check.Total(run, b))
	p.Setbacks = check.Setbacks(run, b)
	p.Missed = slices.DeleteFunc(slices.Clone(run.Faults), func(f history.Fault) bool { return !f.Missed })
	p.Timeline = a.timeline()
	p.Rooms, p.Omitted = a.each()
	a.link(p.Rooms)
	p.Logs = plain(run.Logs[:min(len(run.Logs), maxLogs)])
	p.MoreLogs = len(run.Logs) - len(p.Logs)
	return p
}

// times returns the time axis: from the first call or fault to the last, without setup and teardown.
func (a *renderer) times() scale {
	var all []time.Time
	for _, c := range a.Calls {
		all = append(all, c.Dialed, a.until(c.Ended))
	}
	for _, f := range a.Faults {
		all = append(all, f.From, a.until(f.To))
	}
	if a.Users != nil {
		for _, e := range a.Users.Episodes {
			all = append(all, e.Steps[0].From, e.Ended)
		}
	}
	for _, v := range a.wrong {
		all = append(all, v.At)
	}
	if len(all) == 0 {
		return newScale(a.Began, a.Ended)
	}
	from, to := slices.MinFunc(all, time.Time.Compare), slices.MaxFunc(all, time.Time.Compare)
	margin := to.Sub(from) / 50
	return newScale(from.Add(-margin), to.Add(margin))
}

// until returns t, or the end of the run if t is zero.
func (a *renderer) until(t time.Time) time.Time {
	if t.IsZero() {
		return a.Ended
	}
	return t
}

func headline(verdicts []verdict) (text string, unproven int) {
	count := map[string]int{}
	for _, v := range verdicts {
		count[v.State]++
	}
	text = fmt.Sprintf("All %d promises that were checked were kept", count["kept"])
	switch {
	case count["broken"] == 1:
		text = "1 promise was broken"
	case count["broken"] > 1:
		text = fmt.Sprintf("%d promises were broken", count["broken"])
	case count["inconclusive"] > 0:
		text = "Inconclusive: the machine was too busy to judge " + several(count["inconclusive"], "promise")
	}
	return text, count["unproven"]
}

// summary says in a sentence or two what the run was, and what callers noticed.
func (a *renderer) summary(figures []figure) string {
	text := fmt.Sprintf("%s at %s called %s while %s.", several(len(a.Calls), "caller"), several(len(a.Sites), "site"),
		several(len(a.rooms), "room"), several(len(a.Faults), "fault")+" happened")
	if len(a.Faults) == 0 {
		text = fmt.Sprintf("%s at %s called %s. Nothing was broken.", several(len(a.Calls), "caller"), several(len(a.Sites), "site"), several(len(a.rooms), "room"))
	}
	if u := a.Users; u != nil {
		if len(a.Calls) == 0 {
			text = several(len(a.Faults), "fault") + " happened."
		}
		text += fmt.Sprintf(" %s played %s.", several(len(u.Endpoints), "endpoint"), several(len(u.Episodes), "episode"))
	}
	worst := check.Figure{}
	for _, f := range figures {
		if f.Break && f.Worst > worst.Worst {
			worst = f.Figure
		}
	}
	if worst.Worst > 0 {
		text += fmt.Sprintf(" The longest time in which a caller did not hear what it should was %s", took(worst.Worst))
		switch {
		case worst.Says == check.Helpless:
			text += ", while no failover was possible"
		case worst.After != "":
			text += fmt.Sprintf(", after the fault “%s”, for which %s are promised", worst.After, took(worst.Promised))
		}
		text += "."
	}
	return text
}

// facts begin with a carrier's figures.
func (a *renderer) facts(t check.Totals) []fact {
	nodes := 0
	for _, s := range a.Sites {
		nodes += len(s.Nodes)
	}
	return []fact{
		{fmt.Sprint(t.PerMillion(t.Failed)), fmt.Sprintf("failed calls per million (%d)", t.Failed)},
		{fmt.Sprint(t.PerMillion(t.Dropped)), fmt.Sprintf("dropped calls per million (%d)", t.Dropped)},
		{fmt.Sprintf("%.0f s", t.BilledWrongly.Seconds()), fmt.Sprintf("billed wrongly, of %.0f s", t.Billed.Seconds())},
		{fmt.Sprint(t.Calls), "calls"}, {fmt.Sprint(len(a.Faults)), "faults"},
		{fmt.Sprint(nodes), "nodes at " + several(len(a.Sites), "site")}, {took(a.Ended.Sub(a.Began)), "the run"},
	}
}

// bars puts figures on one scale: the longest of all times is the whole bar.
func bars(figures []check.Figure) (all []figure) {
	longest := time.Duration(1)
	for _, f := range figures {
		longest = max(longest, f.Worst, f.Promised)
	}
	for _, f := range figures {
		all = append(all, figure{f, round(100 * float64(f.Worst) / float64(longest)), round(100 * float64(f.Promised) / float64(longest))})
	}
	return all
}

// maxNamed is how many calls of a violation are linked to.
const maxNamed = 12

// link links violations to their calls.
func (a *renderer) link(rooms []roomView) {
	shown := map[int]bool{}
	for _, r := range rooms {
		for _, c := range r.Calls {
			shown[c.ID] = true
		}
	}
	for _, v := range a.wrong {
		for _, id := range v.Calls {
			if shown[id] && len(v.Shown) < maxNamed {
				v.Shown = append(v.Shown, id)
			}
		}
	}
}

// logAround returns the log lines of a violation's nodes at its time, or else those of all nodes.
func (a *renderer) logAround(v check.Violation) (lines []history.LogLine, more int) {
	nodes := map[string]bool{v.Node: v.Node != ""}
	for _, c := range a.Calls {
		if slices.Contains(v.Calls, c.ID) {
			nodes[c.Node] = true
		}
	}
	var all []history.LogLine
	for _, l := range a.Logs {
		if l.At.Before(v.At.Add(-around)) || l.At.After(v.Until.Add(around)) {
			continue
		}
		all = append(all, l)
		if nodes[l.Node] {
			lines = append(lines, l)
		}
	}
	if len(lines) == 0 {
		lines = all
	}
	shown := lines[:min(len(lines), maxLines)]
	return plain(shown), len(lines) - len(shown)
}

// plain strips the time and the directory from log lines, because the page shows them anyway.
func plain(lines []history.LogLine) (all []history.LogLine) {
	for _, l := range lines {
		if first, rest, found := strings.Cut(l.Text, " "); found {
			if _, err := time.Parse(time.RFC3339, first); err == nil {
				l.Text = rest
			}
		}
		l.File = path.Base(l.File)
		all = append(all, l)
	}
	return all
}

func several(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}
