package report

import (
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/chaos/check"
	"github.com/conclave-voice/conclave/chaos/history"
)

// Machine describes the machine's load during a run, and the CPU time that the run took.
func Machine(run history.Run) string {
	m := run.Machine
	mean, measured := m.Mean(run.Began, run.Ended)
	if !measured {
		return "The machine's load was not measured."
	}
	var saturated, all time.Duration
	for _, s := range m.Samples {
		all += s.To.Sub(s.From)
		if check.Saturated(s) {
			saturated += s.To.Sub(s.From)
		}
	}
	return fmt.Sprintf("The machine (%s) was saturated for %.0f of %.0f s. On average: %.0f %% idle, %.0f %% steal, a run queue of %.1f.\n"+
		"The run took %.0f s of CPU time, %.0f s of it in the harness and its callers.",
		several(m.CPUs, "CPU"), saturated.Seconds(), all.Seconds(), 100*mean.Idle, 100*mean.Steal, mean.Queue,
		(m.Harness + m.Children).Seconds(), m.Harness.Seconds())
}

// machine draws the machine's load.
func (a *renderer) machine() {
	samples := a.Machine.Samples
	if len(samples) == 0 {
		return
	}
	curve := func(label, class string, high float64, share func(history.MachineSample) float64) {
		area := newArea(a.x(samples[0].From), round(a.y+high))
		for _, s := range samples {
			area.to(a.x(s.From), share(s)*(high-4))
		}
		a.add(row{Label: label, Shapes: []shape{{Class: class, Path: area.path(a.x(samples[len(samples)-1].To))}}}, high)
	}
	longest := 1.0
	for _, s := range samples {
		longest = max(longest, s.Queue)
	}
	a.heading("Machine", "")
	curve("saturated", "saturated", 14, func(s history.MachineSample) float64 {
		if check.Saturated(s) {
			return 1
		}
		return 0
	})
	curve("idle, 0 to 100 %", "load", 30, func(s history.MachineSample) float64 { return s.Idle })
	curve("steal, 0 to 100 %", "load", 30, func(s history.MachineSample) float64 { return s.Steal })
	curve(fmt.Sprintf("run queue, up to %.0f", longest), "load", 30, func(s history.MachineSample) float64 { return s.Queue / longest })
}
