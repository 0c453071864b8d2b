package compare

import (
	"fmt"
	"io"
	"slices"
	"text/tabwriter"

	measured "github.com/conclave-voice/conclave/testenv/figure"
)

// figure is a row of the report.
type figure struct {
	name         string
	moreIsBetter bool
}

var (
	largestBurst = figure{name: "largest burst in 2 s, callers", moreIsBetter: true}
	callCPU      = figure{name: "CPU per call, ms"}
	audioCPU     = figure{name: "CPU per caller-second, µs"}
	registerCPU  = figure{name: "CPU per REGISTER, µs"}
	startTime    = figure{name: "start time, ms"}
	idleMemory   = figure{name: "idle memory, MB"}

	figures = []figure{largestBurst, callCPU, audioCPU, registerCPU, startTime, idleMemory}
)

// tolerance is the ratio of medians up to which a difference counts as noise.
const tolerance = 1.15

// series are the values of one figure and one build.
type series struct {
	values  []float64 // sorted
	problem error     // the last one; the values do not count then
}

func (s series) valid() bool { return s.problem == nil && len(s.values) > 0 }

func (s series) median() float64 { return measured.Median(s.values) }

// exceeds reports whether s is above other by more than noise: by the tolerance, and in each of its rounds.
func (s series) exceeds(other series) bool {
	return s.median() > tolerance*other.median() && s.values[0] > other.values[len(other.values)-1]
}

func (s series) String() string {
	if !s.valid() {
		return "failed"
	}
	digits := 0
	if s.median() < 100 {
		digits = 1
	}
	if len(s.values) == 1 {
		return fmt.Sprintf("%.*f", digits, s.median())
	}
	return fmt.Sprintf("%.*f (%.*f-%.*f)", digits, s.median(), digits, s.values[0], digits, s.values[len(s.values)-1])
}

// Report has the figures of the old and the new build.
type Report struct{ rows map[figure]*[2]series }

func newReport() *Report {
	r := &Report{rows: map[figure]*[2]series{}}
	for _, f := range figures {
		r.rows[f] = new([2]series)
	}
	return r
}

func (r *Report) add(build int, of []figure, values []float64, problem error) {
	for i, f := range of {
		s := &r.rows[f][build]
		if problem != nil {
			s.problem = problem
			continue
		}
		s.values = append(s.values, values[i])
		slices.Sort(s.values)
	}
}

const worse = "WORSE"

// verdict is on the new build. A load that only the old build fails, perhaps for lack of the feature, has none.
func (r *Report) verdict(f figure) string {
	before, after := r.rows[f][0], r.rows[f][1]
	if !after.valid() {
		return worse
	}
	if !before.valid() {
		return ""
	}
	better, slower := before.exceeds(after), after.exceeds(before)
	if f.moreIsBetter {
		better, slower = slower, better
	}
	switch {
	case better:
		return "better"
	case slower:
		return worse
	}
	return "same"
}

// Worse lists the figures in which the new build is worse than the old one, or has failed.
func (r *Report) Worse() (names []string) {
	for _, f := range figures {
		if r.verdict(f) == worse {
			names = append(names, f.name)
		}
	}
	return names
}

// Write prints the medians with their ranges, the ratios, and the reasons of failures.
func (r *Report) Write(w io.Writer) error {
	table := tabwriter.NewWriter(w, 0, 0, 3, ' ', 0)
	fmt.Fprintln(table, "\told\tnew\tnew/old\t")
	for _, f := range figures {
		before, after, ratio := r.rows[f][0], r.rows[f][1], "-"
		if before.valid() && after.valid() && before.median() > 0 {
			ratio = fmt.Sprintf("%.2f", after.median()/before.median())
		}
		fmt.Fprintf(table, "%s\t%v\t%v\t%s\t%s\n", f.name, before, after, ratio, r.verdict(f))
	}
	for _, f := range figures {
		for build, s := range r.rows[f] {
			if s.problem != nil {
				fmt.Fprintf(table, "%s, %s build: %.300q\n", f.name, buildNames[build], s.problem.Error())
			}
		}
	}
	return table.Flush()
}
