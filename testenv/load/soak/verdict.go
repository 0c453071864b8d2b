package soak

import (
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/testenv/load"
	"github.com/conclave-voice/conclave/testenv/load/judge"
)

const (
	// lateBeyond is how much later than with a handful of callers 99.9 % of the packets may
	// be: half a frame.
	lateBeyond = 10 * time.Millisecond
	// badBeyond is the share of packets, lost or more than a frame late, that there may be
	// beyond that with a handful.
	badBeyond = 0.001
	// minGrowthSpan is the shortest half of a run in which growth can be distinguished from noise. Go's collector alone takes minutes to
	// settle.
	minGrowthSpan = 5 * time.Minute
)

// limits returns the audio limits.
func (c Config) limits() judge.Limits {
	l := judge.DefaultLimits()
	if c.Busy {
		l = l.Busy()
	}
	return l
}

// wrong returns the reasons that the soak test failed.
func (c Config) wrong(r Result) (list []string) {
	blame := func(format string, args ...any) { list = append(list, fmt.Sprintf(format, args...)) }
	if !c.Busy {
		list = append(list, late(r.Floor, r.Load)...)
	}
	if r.Load.Received == 0 {
		blame("no audio was received")
	}
	if r.Calls.Failed > 0 {
		blame("%d of %d calls failed: %q", r.Calls.Failed, r.Calls.Begun, r.Calls.Problems)
	}
	if n := len(r.Heard.Faulty); n > 0 {
		blame("%d of %d listeners and recordings had wrong or missing audio", n, r.Heard.Listeners)
	}
	if r.Heard.Listeners == 0 && (c.Load.Listen > 0 || c.Record > 0) {
		blame("no caller's audio was checked")
	}
	for _, g := range r.Growths {
		if g.Leaks() {
			blame("%v", g)
		}
	}
	return append(list, leftBehind(r.Before, r.After)...)
}

// late compares the load with the noise of the machine.
func late(floor, loaded load.Window) (list []string) {
	if err := loaded.Blame(); err != nil {
		list = append(list, err.Error())
	}
	noise, got := floor.Late.Quantile(0.999), loaded.Late.Quantile(0.999)
	if got > noise+lateBeyond {
		list = append(list, fmt.Sprintf("99.9 %% of the packets came within %v; with few callers, within %v", got, noise))
	}
	if loaded.Bad() > floor.Bad()+badBeyond {
		list = append(list, fmt.Sprintf("%.3f %% of the packets were lost or over %v late; with few callers, %.3f %%", 100*loaded.Bad(), load.TooLate, 100*floor.Bad()))
	}
	return list
}

// leftBehind lists the resources that the node did not hold before the calls. A few extra goroutines and files are connections to the
// store and the metrics client.
func leftBehind(before, after load.Figures) (list []string) {
	for _, f := range []struct {
		what          string
		before, after int
		more          int
	}{
		{"participants", 0, after.Participants, 0},
		{"recordings", before.Recordings, after.Recordings, 0},
		{"pairs of ports", before.Ports, after.Ports, 0},
		{"goroutines", before.Goroutines, after.Goroutines, 10},
		{"descriptors", before.Descriptors, after.Descriptors, 8},
	} {
		// Without a baseline, only figures that must be zero can be checked.
		if f.after > f.before+f.more && (f.more == 0 || f.before > 0) {
			list = append(list, fmt.Sprintf("%d %s are left after the last caller; there were %d before the first", f.after, f.what, f.before))
		}
	}
	return list
}

// Growth is how one thing changed over the second half of the time.
type Growth struct {
	What    string
	Unit    string
	Allowed float64 // tolerated growth in that half, from churn and the collector's delay
	judge.Growth
}

// Leaks reports whether the value grew. It is false for runs under ten minutes.
func (g Growth) Leaks() bool { return g.Over >= minGrowthSpan && g.Leak(g.Allowed) }

func (g Growth) String() string {
	verdict := "no leak"
	switch {
	case g.Over < minGrowthSpan:
		verdict = "too short to tell"
	case g.Leaks():
		verdict = "LEAK"
	}
	return fmt.Sprintf("%s: %+.1f %s (±%.1f) in %v, from a mean of %.1f: %s", g.What, g.Grew, g.Unit, g.Error, g.Over.Round(time.Second), g.Mean, verdict)
}

// growths returns the growth of each resource that could leak.
func growths(samples []sample) (list []Growth) {
	for _, t := range []struct {
		what, unit string
		least      float64 // that is allowed at least
		share      float64 // of the mean that is allowed
		of         func(load.Figures) float64
	}{
		{"resident memory", "MB", 4, 0.03, func(f load.Figures) float64 { return float64(f.Memory) / 1e6 }},
		{"heap in use", "MB", 3, 0.05, func(f load.Figures) float64 { return float64(f.Heap) / 1e6 }},
		{"goroutines", "", 10, 0.02, func(f load.Figures) float64 { return float64(f.Goroutines) }},
		{"descriptors", "", 10, 0.02, func(f load.Figures) float64 { return float64(f.Descriptors) }},
		{"pairs of ports", "", 10, 0.02, func(f load.Figures) float64 { return float64(f.Ports) }},
	} {
		var series []judge.Sample
		for _, s := range samples {
			series = append(series, judge.Sample{At: s.at, Value: t.of(s.Figures)})
		}
		fit := judge.Fit(series)
		list = append(list, Growth{What: t.what, Unit: t.unit, Allowed: max(t.least, t.share*fit.Mean), Growth: fit})
	}
	return list
}
