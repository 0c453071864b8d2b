package report

import (
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/check"
)

const (
	laneHigh  = 9.0
	wideLane  = 13.0 // with a label each
	crowdHigh = 34.0
	// seen is the shortest gap worth drawing.
	seen = 150 * time.Millisecond
)

// lane draws a call as a line: thin until it joins, then thick, with breaks for missed audio.
func (a *renderer) lane(label string, c *caller, high float64) {
	r := row{Label: label}
	ended := a.until(c.Ended)
	whole := a.bar("dialling", c.Dialed, ended, a.y+high/2-1, 1.5)
	whole.Title = c.title()
	r.Shapes = append(r.Shapes, whole)
	if !c.In.IsZero() {
		s := a.bar("call", c.In, ended, a.y+1, high-3)
		s.Title, s.Link = c.title(), fmt.Sprintf("#call-%d", c.ID)
		r.Shapes = append(r.Shapes, s)
	}
	for _, b := range a.breaks[c.ID] {
		if b.To.Sub(b.From) < seen {
			continue
		}
		s := a.bar(classOf(b), b.From, b.To, a.y+1, high-3)
		s.Title = fmt.Sprintf("Call %d %s for %s from %s", c.ID, missed(b), took(b.To.Sub(b.From)), clock(b.From))
		r.Shapes = append(r.Shapes, s)
	}
	for _, m := range c.Moves {
		x := a.x(m)
		r.Shapes = append(r.Shapes, shape{Class: "move", Title: fmt.Sprintf("The audio of call %d goes elsewhere from %s on", c.ID, clock(m)),
			Path: fmt.Sprintf("M%g %gh5l-2.5 4z", round(x-2.5), round(a.y-1))})
	}
	a.add(r, high)
}

func classOf(b check.Break) string {
	switch {
	case b.Late:
		return "late"
	case b.Silent:
		return "silent"
	}
	return "partly"
}

func missed(b check.Break) string {
	what := "did not hear all others"
	if b.Silent {
		what = "had no audio"
	}
	if b.Late {
		what += " for longer than promised,"
	}
	return what
}

// change is one more caller, or one less, of a sort.
type change struct {
	at   time.Time
	sort int
	by   int
}

// The sorts of callers that are drawn over one another.
const (
	inRoom  = iota
	without // in a break
	tooLate // in a break that exceeds its budget
	sorts
)

// together draws many calls as areas: how many were in their room, and how many of them missed audio.
func (a *renderer) together(label string, calls []*caller) {
	var changes []change
	during := func(sort int, from, to time.Time) {
		changes = append(changes, change{from, sort, 1}, change{to, sort, -1})
	}
	for _, c := range calls {
		if !c.In.IsZero() {
			during(inRoom, c.In, a.until(c.Ended))
		}
		var until [sorts]time.Time // a call is in one break at a time
		for _, b := range a.breaks[c.ID] {
			sort := without
			if b.Late {
				sort = tooLate
			}
			if b.From.Before(until[sort]) {
				b.From = until[sort]
			}
			if b.To.Sub(b.From) >= seen {
				during(sort, b.From, b.To)
				until[sort] = b.To
			}
		}
	}
	slices.SortFunc(changes, func(a, b change) int { return a.at.Compare(b.at) })
	var now, most [sorts]int
	for _, c := range changes {
		now[c.sort] += c.by
		most[c.sort] = max(most[c.sort], now[c.sort])
	}
	base := round(a.y + crowdHigh - 3)
	curves := [sorts]*area{}
	for i := range curves {
		curves[i], now[i] = newArea(left, base), 0
	}
	for i, c := range changes {
		now[c.sort] += c.by
		if i+1 < len(changes) && a.x(changes[i+1].at) == a.x(c.at) && changes[i+1].sort == c.sort {
			continue // too close to be seen
		}
		curves[c.sort].to(a.x(c.at), float64(now[c.sort])/float64(max(most[inRoom], 1))*(crowdHigh-6))
	}
	r := row{Label: label}
	for i, class := range []string{"call", "partly", "late"} {
		if most[i] > 0 {
			r.Shapes = append(r.Shapes, shape{Class: class, Path: curves[i].path(width - right),
				Title: fmt.Sprintf("%s: at most %d %s at once", label, most[i], []string{"in the room", "in a break", "in a break that was longer than promised"}[i])})
		}
	}
	a.add(r, crowdHigh)
}
