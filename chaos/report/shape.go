package report

import (
	"fmt"
	"math"
	"strings"
	"time"
)

// drawing is an SVG: rows under one another, over one axis of time.
type drawing struct {
	Width, Height, Left float64
	Ticks               []tick
	Bands               []shape // times of faults, behind everything
	Rows                []row
}

// tick is a line of the axis.
type tick struct {
	X     float64
	Label string
}

// row is one line of the drawing, with a label at its left.
type row struct {
	Y, Middle float64 // top, and where the label's text stands
	Class     string
	Label     string
	Note      string // more of the label, when pointed at
	Shapes    []shape
}

// shape is a rectangle, or what Path says. Text stands in it, or at its left end.
type shape struct {
	Class      string
	X, Y, W, H float64
	Path       string
	Text       string
	TextX      float64
	TextY      float64
	Title      string // shown when pointed at, and read to who does not see it
	Link, ID   string
}

// The measures of a drawing, in its own units; a page shows it as wide as it can.
const (
	width     = 1200.0
	left      = 176.0
	right     = 14.0
	charWidth = 6.3 // the width of one, about
)

// scale turns times into places.
type scale struct {
	from time.Time
	span time.Duration
}

func newScale(from, to time.Time) scale { return scale{from, max(to.Sub(from), time.Second)} }

func (s scale) x(t time.Time) float64 {
	share := float64(t.Sub(s.from)) / float64(s.span)
	return round(left + (width-left-right)*min(1, max(0, share)))
}

// bar is a time as a rectangle. However short it was, it is seen.
func (s scale) bar(class string, from, to time.Time, y, h float64) shape {
	x := s.x(from)
	return shape{Class: class, X: x, Y: round(y), W: max(1.5, round(s.x(to)-x)), H: h}
}

// steps are the times between two ticks.
var steps = []time.Duration{time.Second, 2 * time.Second, 5 * time.Second, 10 * time.Second, 20 * time.Second, 30 * time.Second,
	time.Minute, 2 * time.Minute, 5 * time.Minute, 10 * time.Minute, 30 * time.Minute, time.Hour, 2 * time.Hour, 6 * time.Hour}

const maxTicks = 13

func (s scale) ticks() (all []tick) {
	step := steps[len(steps)-1]
	for _, d := range steps {
		if s.span/d < maxTicks {
			step = d
			break
		}
	}
	for t := s.from.Truncate(step).Add(step); !t.After(s.from.Add(s.span)); t = t.Add(step) {
		if x := s.x(t); x > left+24 && x < width-24 { // its label is as wide
			all = append(all, tick{x, t.Format("15:04:05")})
		}
	}
	return all
}

// area is a curve of steps that is filled down to its base.
type area struct {
	text strings.Builder
	base float64
}

func newArea(x, base float64) *area {
	a := &area{base: base}
	fmt.Fprintf(&a.text, "M%g %g", x, base)
	return a
}

// to continues the area at a height from x.
func (a *area) to(x, height float64) {
	fmt.Fprintf(&a.text, "H%gV%g", round(x), round(a.base-height))
}

func (a *area) path(x float64) string {
	return a.text.String() + fmt.Sprintf("H%gV%gZ", round(x), a.base)
}

func round(x float64) float64 { return math.Round(x*10) / 10 }

func clock(t time.Time) string {
	if t.IsZero() {
		return "–"
	}
	return t.Format("15:04:05.0")
}

// took is a duration whose number and unit stay in one line.
func took(d time.Duration) string {
	switch {
	case d < time.Second:
		return fmt.Sprintf("%d\u00a0ms", d.Milliseconds())
	case d < time.Minute:
		return fmt.Sprintf("%.1f\u00a0s", d.Seconds())
	}
	return fmt.Sprintf("%d:%02d\u00a0min", int(d.Minutes()), int(d.Seconds())%60)
}
