package check

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

// Figure is a time budget with its measured results.
type Figure struct {
	Says     string        `json:"says"`
	Break    bool          `json:"break"`           // it is about audio gaps
	After    string        `json:"after,omitempty"` // kind of fault; empty: none
	Promised time.Duration `json:"promised"`        // 0: no budget
	Worst    time.Duration `json:"worst"`
	Seen     int           `json:"seen"` // the number of measurements
	Late     int           `json:"late"` // how many exceeded the budget
	At       time.Time     `json:"at"`   // of the worst
	Calls    []int         `json:"calls,omitempty"`
}

// Helpless names the figure that has no budget.
const Helpless = "No audio while no failover was possible"

// Break is a gap in the audio that a caller should have heard.
type Break struct {
	Call   int // history.Call.ID
	From   time.Time
	To     time.Time
	Silent bool // no audio came at all
	Late   bool // it exceeded its budget
}

// Seen measures a run against its budgets: one figure for each kind of fault that occurred, and one for joining. It also returns each
// call's gaps, in order.
func Seen(run history.Run, b Budgets) (figures []Figure, breaks []Break) {
	w := newWorld(run, b)
	byKind := map[string]*Figure{"": {Break: true, Says: "An audio gap without a fault there", Promised: w.budgets.Calm}}
	for _, f := range w.faults {
		byKind[f.Kind] = &Figure{Break: true, Says: "An audio gap after the fault", After: f.Kind, Promised: f.budget}
	}
	h := w.listen()
	for _, l := range h.lapses {
		if byKind[l.after] == nil { // the return of a service address counts as a drain
			byKind[l.after] = &Figure{Break: true, Says: "An audio gap after the fault", After: l.after, Promised: w.budgets.after(l.after)}
		}
		byKind[l.after].add(l)
	}
	for _, kind := range slices.Sorted(maps.Keys(byKind)) {
		figures = append(figures, *byKind[kind])
	}
	if len(h.forgiven) > 0 {
		f := Figure{Break: true, Says: Helpless}
		for _, l := range h.forgiven {
			f.add(l)
		}
		figures = append(figures, f)
	}
	figures = append(figures, w.entries())
	if run.Load != nil {
		figures = append(figures, w.loadFigures()...)
	}
	if run.Users != nil {
		figures = append(figures, w.newDay().figures()...)
	}
	if run.Database != nil && len(run.Database.Losses) > 0 {
		figures = append(figures, w.replayFigure())
	}
	if len(w.stalls) > 0 {
		longest := slices.MaxFunc(w.stalls, func(a, b span) int { return cmp.Compare(a.length(), b.length()) })
		figures = append(figures, Figure{Says: "Not judged: the test machine was overloaded",
			Seen: len(w.stalls), Worst: longest.length(), At: longest.from})
	}
	return figures, h.breaks()
}

// breaks returns each call's lapses, merging overlapping ones of the same kind.
func (h heard) breaks() (all []Break) {
	sorts := map[Break][]span{}
	for _, l := range slices.Concat(h.lapses, h.forgiven) {
		sort := Break{Call: l.who.ID, Silent: l.lack == anyAudio, Late: l.tooLong()}
		sorts[sort] = append(sorts[sort], l.span)
	}
	for sort, times := range sorts {
		for _, s := range newSpans(times, 0) {
			sort.From, sort.To = s.from, s.to
			all = append(all, sort)
		}
	}
	slices.SortFunc(all, func(a, b Break) int { return cmp.Or(cmp.Compare(a.Call, b.Call), a.From.Compare(b.From)) })
	return all
}

func (f *Figure) add(l lapse) {
	f.Seen++
	if l.tooLong() {
		f.Late++
	}
	if l.lasted > f.Worst {
		f.Worst, f.At, f.Calls = l.lasted, l.from, []int{l.who.ID}
		if l.whom != nil {
			f.Calls = append(f.Calls, l.whom.ID)
		}
	}
}

// entries measures the time from dialling to hearing a caller who was already present.
func (w *world) entries() Figure {
	f := Figure{Says: "From dialling, including DTMF, to hearing the room", Promised: w.budgets.Enter}
	for _, c := range w.calls {
		company := w.firstPeerTime(c)
		if c.joined.length() <= 0 || company.IsZero() {
			continue
		}
		f.Seen++
		if w.joinFailure(c) != nil {
			f.Late++
		}
		if took := c.joined.from.Sub(later(c.Dialed, company)); took > f.Worst {
			f.Worst, f.At, f.Calls = took, c.Dialed, []int{c.ID}
		}
	}
	return f
}

// figures are the users' slowest step, longest gap and slowest lamp.
func (d day) figures() []Figure {
	step := Figure{Says: "Users: a step that no fault has hindered, without ringing and prompts", Promised: d.budgets.Enter}
	gap := Figure{Says: "Users: an audio gap while a failover was possible"}
	lamp := Figure{Says: "Users: from a step until a lamp follows, without a fault", Promised: d.budgets.Lamp}
	for _, s := range d.stories {
		for _, taken := range s.Steps[:s.done] {
			if delay, budget := s.delay(taken); !d.mayFail(s, taken) {
				step.count(taken.From, delay, delay > budget)
			}
		}
		gaps, _ := s.gaps()
		for _, g := range gaps {
			gap.count(g.from, g.lasted, g.lasted > g.budget)
		}
	}
	for _, l := range d.Users.Lamps {
		for _, e := range d.lampErrors(l) {
			if !e.excused {
				lamp.count(e.from, e.length(), e.to.After(e.deadline))
			}
		}
	}
	return []Figure{step, gap, lamp}
}

func (f *Figure) count(at time.Time, d time.Duration, late bool) {
	f.Seen++
	if late {
		f.Late++
	}
	if d > f.Worst {
		f.Worst, f.At = d, at
	}
}
