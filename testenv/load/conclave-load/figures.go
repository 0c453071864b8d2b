package main

import (
	"fmt"

	"github.com/conclave-voice/conclave/testenv/figure"
)

// The tables in ../benchmarks/sections.go name these figures.

func (l stepRow) record() error {
	return figure.Record(figure.Set{
		"admitted": float64(l.Filled.Admitted), "bad when full": 100 * l.Filled.Bad, "callers": float64(l.Callers), "bad": l.BadPercent,
		"CPU": l.CPUPerSecond, "bare": l.BarePerSecond, "busy": 100 * l.CPUShare, "memory": l.Memory, "tool": l.SenderP999,
		"commands": l.Commanded.Commands, "events": l.Commanded.Events, "event p99": ms(l.Commanded.Late),
	})
}

func (l videoLine) record() error {
	s := l.Server
	return figure.Record(figure.Set{
		s + " packets": l.Packets, s + " pictures": l.Delivered, s + " CPU": l.PerPacket, s + " video CPU": l.VideoOnly,
		s + " delay": l.DelayP50, s + " first": float64(l.FirstMedian),
	})
}

func (l registerLine) record() error {
	s := fmt.Sprint(l.Server, " ", l.Round)
	return figure.Record(figure.Set{s + " CPU": float64(l.CPU), s + " p99": l.P99})
}
