package report

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/chaos/check"
	"github.com/conclave-voice/conclave/chaos/history"
)

// renderer draws a run.
type renderer struct {
	history.Run
	scale
	breaks map[int][]check.Break // of each call
	rooms  []room
	wrong  []*violation
	y      float64
	rows   []row
}

const (
	top       = 24.0 // of the first row, below the axis
	faultHigh = 17.0
	most      = 8 // rooms that the timeline of the whole run shows; the others are one
)

// timeline draws the whole run: faults above, then rooms with their owners and callers, and
// the writes of the database and the machine's load below.
func (a *renderer) timeline() drawing {
	a.y, a.rows = top, nil
	a.faults()
	a.violations()
	for i, r := range a.rooms {
		if i == most && len(a.rooms) > most+1 {
			a.others(a.rooms[most:])
			break
		}
		a.room(r, len(a.Calls) <= 40)
	}
	a.writes()
	a.machine()
	return a.finish()
}

func (a *renderer) finish() drawing {
	d := drawing{Width: width, Height: a.y + 4, Left: left, Ticks: a.ticks(), Rows: a.rows}
	for _, f := range a.Faults {
		band := a.bar("band", f.From, a.until(f.To), top-4, a.y-top+4)
		d.Bands = append(d.Bands, band)
	}
	return d
}

// add puts a row below the others.
func (a *renderer) add(r row, high float64) {
	r.Y, r.Middle = round(a.y), round(a.y+high/2)
	a.rows = append(a.rows, r)
	a.y += high
}

// heading is a row that names those below it.
func (a *renderer) heading(label, note string) {
	a.y += 10
	a.add(row{Class: "heading", Label: label, Note: note}, 18)
}

// faults are bars with their words, in as few rows as there is room for.
func (a *renderer) faults() {
	if len(a.Faults) == 0 {
		a.add(row{Label: "Faults", Shapes: []shape{{Text: "none", TextX: left, TextY: a.y + 12, Class: "quiet"}}}, faultHigh)
		return
	}
	var rows []row
	var ends []float64 // of each row, where it is free
	for _, f := range a.Faults {
		text := fmt.Sprintf("%d  %s", f.ID, cmp.Or(f.Text, f.Kind+" "+strings.Join(f.On, " ")))
		s := a.bar("fault", f.From, a.until(f.To), 0, faultHigh-3)
		s.Text, s.TextX = text, s.X+5
		s.Title = fmt.Sprintf("%s, from %s to %s", text, clock(f.From), clock(f.To))
		s.ID = fmt.Sprintf("fault-%d", f.ID)
		begins, ends1 := s.X, max(s.X+s.W, s.X+10+charWidth*float64(len(text)))
		if ends1 > width { // its words stand before it
			s.TextX = max(left, s.X-5-charWidth*float64(len(text)))
			begins, ends1 = s.TextX, s.X+s.W
		} else if s.W < 10+charWidth*float64(len(text)) {
			s.TextX = s.X + s.W + 4
			ends1 += s.W
		}
		n := slices.IndexFunc(ends, func(end float64) bool { return end+6 < begins })
		if n < 0 {
			n = len(rows)
			rows, ends = append(rows, row{}), append(ends, 0)
		}
		ends[n] = ends1
		s.Y = round(a.y + float64(n)*faultHigh)
		s.TextY = s.Y + 11
		rows[n].Shapes = append(rows[n].Shapes, s)
	}
	rows[0].Label = "Faults"
	for _, r := range rows {
		a.add(r, faultHigh)
	}
}

// violations are marks with their numbers; those that would cover one another are one.
func (a *renderer) violations() {
	if len(a.wrong) == 0 {
		return
	}
	a.y += 4
	const size = 15
	r := row{Label: "Violations"}
	inOrder := slices.Clone(a.wrong)
	slices.SortStableFunc(inOrder, func(v, w *violation) int { return v.At.Compare(w.At) })
	end, mark := 0.0, 0
	for _, v := range inOrder {
		x := min(a.x(v.At), width-right-size)
		if n := len(r.Shapes) - 1; n >= 0 && x < end {
			v.Mark = mark
			r.Shapes[n].Title += "\n" + v.title()
			if !strings.HasSuffix(r.Shapes[n].Text, "+") {
				r.Shapes[n].Text += "+"
				r.Shapes[n].W += charWidth
				end += charWidth
			}
			continue
		}
		mark, v.Mark = v.Number, v.Number
		text := fmt.Sprint(v.Number)
		wide := max(size, 6+charWidth*float64(len(text)))
		r.Shapes = append(r.Shapes, shape{Class: "violation", X: x, Y: a.y, W: wide, H: size, Text: text, TextX: x + 4, TextY: a.y + 11.5,
			Title: v.title(), Link: fmt.Sprintf("#broken-%d", v.Number), ID: fmt.Sprintf("mark-%d", v.Number)})
		end = x + wide + 2
	}
	a.add(r, size+4)
}

// room draws a room's owners, and its callers by site.
func (a *renderer) room(r room, each bool) {
	a.heading(r.Name, r.About)
	a.owners(r)
	for _, site := range r.sites() {
		calls := r.at(site)
		if !each || len(calls) > 20 {
			a.together(fmt.Sprintf("%d callers at %s", len(calls), site), calls)
			continue
		}
		for i, c := range calls {
			label := ""
			if i == 0 {
				label = "callers at " + site
			}
			a.lane(label, c, laneHigh)
		}
		a.y += 4
	}
}

// others draws the callers of many rooms together.
func (a *renderer) others(rooms []room) {
	a.heading(fmt.Sprintf("%d other rooms", len(rooms)), "each is drawn by itself further below")
	sites := map[string][]*caller{}
	for _, r := range rooms {
		for _, c := range r.Calls {
			sites[c.Site] = append(sites[c.Site], c)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(sites)) {
		a.together(fmt.Sprintf("%d callers at %s", len(sites[name]), name), sites[name])
	}
}

// owners are the nodes that hosted a room, and below them those of its local conferences.
func (a *renderer) owners(r room) {
	kinds := map[string][]history.Tenure{}
	var order []string
	for _, t := range r.Tenures {
		label := "hosted by"
		if t.Kind == "local" {
			label = "local at " + t.Site
		}
		if kinds[label] == nil {
			order = append(order, label)
		}
		kinds[label] = append(kinds[label], t)
	}
	slices.SortStableFunc(order, func(a, b string) int { return cmp.Compare(a, b) }) // "hosted by" is before "local at"
	const high = 15
	for _, label := range order {
		row := row{Label: label}
		for _, t := range kinds[label] {
			s := a.bar("owner "+t.Kind, t.From, a.until(t.To), a.y, high-3)
			s.Title = fmt.Sprintf("%s hosts the %s conference of %s with epoch %d from %s to %s", t.Node, t.Kind, r.Name, t.Epoch, clock(t.From), clock(t.To))
			if s.W > 8+charWidth*float64(len(t.Node)) {
				s.Text, s.TextX, s.TextY = t.Node, s.X+4, a.y+9.5
			}
			row.Shapes = append(row.Shapes, s)
		}
		a.add(row, high)
	}
}

// writes are the rows written to the database, in a second.
func (a *renderer) writes() {
	if len(a.Writes) < 2 {
		return
	}
	const high = 40.0
	rate := make([]float64, len(a.Writes))
	highest := 0.0
	for i := 1; i < len(a.Writes); i++ {
		if d := a.Writes[i].At.Sub(a.Writes[i-1].At).Seconds(); d > 0 {
			rate[i] = a.Writes[i].Value / d
		}
		highest = max(highest, rate[i])
	}
	a.heading("Database", "")
	curve := newArea(a.x(a.Writes[0].At), round(a.y+high))
	for i := 1; i < len(a.Writes); i++ {
		if !a.Writes[i].At.Before(a.from) {
			curve.to(a.x(a.Writes[i-1].At), rate[i]/max(highest, 1)*(high-4))
		}
	}
	a.add(row{Label: fmt.Sprintf("rows written, up to %.0f/s", highest),
		Shapes: []shape{{Class: "writes", Path: curve.path(a.x(a.Writes[len(a.Writes)-1].At))}}}, high)
}
