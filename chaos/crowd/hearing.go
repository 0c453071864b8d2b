package crowd

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

// maxSpans limits a call's recorded spans of each kind.
const maxSpans = 10_000

// spans is a sequence of periods, some of them still open.
type spans struct {
	over []history.Span
	open []span // one of each caller at most
}

// span is an open period. It was confirmed up to a time, and not contradicted since.
type span struct {
	history.Span
	certain time.Time
}

// absence is the reason that a caller is not heard.
type absence int

const (
	missing absence = iota // it should be audible
	pausing                // it is not speaking now
	left                   // it has left
)

// heard is an audible caller. since is the earliest time from which it may have been audible.
type heard struct {
	who   int
	since time.Time
}

// hear records the callers heard up to a time. A span stays open while its caller is heard or pausing; why returns the reason for an
// absence.
func (s *spans) hear(to time.Time, all []heard, why func(who int) absence) {
	s.open = slices.DeleteFunc(s.open, func(o span) bool {
		if slices.ContainsFunc(all, func(h heard) bool { return h.who == o.Who }) {
			return false
		}
		switch why(o.Who) {
		case pausing:
			return false
		case missing:
			o.To = o.certain
		}
		s.end(o)
		return true
	})
	for _, h := range all {
		if !slices.ContainsFunc(s.open, func(o span) bool { return o.Who == h.who }) {
			s.open = append(s.open, span{history.Span{Who: h.who, From: h.since}, to})
		}
	}
	for i := range s.open {
		o := &s.open[i]
		o.To = to
		if slices.ContainsFunc(all, func(h heard) bool { return h.who == o.Who }) {
			o.certain = to
		}
	}
}

func (s *spans) end(o span) {
	if len(s.over) < maxSpans {
		s.over = append(s.over, o.Span)
	}
}

// stop closes all spans.
func (s *spans) stop() {
	for _, o := range s.open {
		s.end(o)
	}
	s.open = nil
}

// all returns the spans ordered by start.
func (s *spans) all() []history.Span {
	list := slices.Clone(s.over)
	for _, o := range s.open {
		list = append(list, o.Span)
	}
	slices.SortStableFunc(list, func(a, b history.Span) int { return a.From.Compare(b.From) })
	return list
}
