package overload

import (
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/media/engine"
)

const (
	// lateShare is the share of ticks that may be late or skipped because of the audio load itself. Ticks delayed by
	// other work, such as a large API request, do not count: fewer callers would not help.
	lateShare = 0.05
	// Callers are refused after refuseAfter samples in a row above a limit, and admitted after admitAfter calm ones.
	refuseAfter = 2
	admitAfter  = 10
	// calmShare of the limit counts as calm. The hysteresis keeps the node from flapping.
	calmShare = 0.8
	// Callers hear gaps when more than skippedShare of the ticks are skipped in gapsAfter samples in a row.
	skippedShare = 0.1
	gapsAfter    = 2
)

// Detector detects overload from samples of the media engine's load, taken about once a second.
type Detector struct {
	// Limit is the share of the workers' time, 0 to 1, above which callers are refused. 0 never refuses.
	Limit float64

	last                 engine.Load
	at                   time.Time
	high, calm, skipping int // samples in a row
	refusing, strained   bool
	busy                 float64
	estimate             capacity
	fits                 int
}

// Observe takes a sample, and reports whether to refuse new callers. reason is set when refusing begins.
func (d *Detector) Observe(now time.Time, l engine.Load, calls int) (refuse bool, reason string) {
	before, elapsed := d.last, now.Sub(d.at)
	first := d.at.IsZero()
	d.last, d.at = l, now
	if first || elapsed <= 0 {
		return false, ""
	}
	d.busy = float64(l.Busy-before.Busy) / float64(elapsed) / float64(max(l.Workers, 1))
	late, skipped := 0.0, 0.0
	if due := float64(l.Ticks-before.Ticks) + float64(l.Skipped-before.Skipped); due > 0 {
		skipped = float64(l.Skipped-before.Skipped) / due
		late = float64(l.Own-before.Own) / due
	}
	d.skipping++
	if skipped <= skippedShare {
		d.skipping = 0
	}
	d.strained = d.Gaps()
	if d.Limit == 0 {
		return false, ""
	}
	d.fits = d.estimate.observe(d.busy/d.Limit, calls)
	full := d.fits > 0 && calls >= d.fits
	switch {
	case d.busy > d.Limit || late > lateShare:
		d.high, d.calm = d.high+1, 0
	case d.busy < calmShare*d.Limit && late <= lateShare/2:
		d.high, d.calm = 0, d.calm+1
	default:
		d.high, d.calm = 0, 0
	}
	d.strained = d.strained || d.calm == 0
	switch {
	case !d.refusing && d.high >= refuseAfter:
		d.refusing = true
		return true, fmt.Sprintf("audio uses %.0f %% of the CPU time, and %.0f %% of its ticks are late", 100*d.busy, 100*late)
	case !d.refusing && full:
		d.refusing, d.calm = true, 0
		return true, fmt.Sprintf("audio uses %.0f %% of the CPU time, and %d calls will take it to its limit", 100*d.busy, calls)
	case d.refusing && d.calm >= admitAfter && !full:
		d.refusing = false
	}
	return d.refusing, ""
}

// Capacity is the estimated number of calls at which audio reaches the limit. It is 0 while the load is too low for an estimate.
func (d *Detector) Capacity() int { return d.fits }

// Busy is the share of the workers' time that audio used in the last sample.
func (d *Detector) Busy() float64 { return d.busy }

// Gaps reports whether callers have been hearing gaps.
func (d *Detector) Gaps() bool { return d.skipping >= gapsAfter }

// Strained reports whether audio was near its limits in the last sample. That is the time to shed video.
func (d *Detector) Strained() bool { return d.strained }
