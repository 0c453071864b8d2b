package check

import (
	"slices"
	"time"
)

// span is a time interval with both ends known.
type span struct{ from, to time.Time }

func (s span) length() time.Duration { return s.to.Sub(s.from) }

// spans are in order and do not touch one another.
type spans []span

// newSpans sorts spans, and merges those less than hole apart. It drops spans that end before they begin.
func newSpans(all []span, hole time.Duration) spans {
	all = slices.DeleteFunc(slices.Clone(all), func(s span) bool { return !s.to.After(s.from) })
	slices.SortFunc(all, func(a, b span) int { return a.from.Compare(b.from) })
	var joined spans
	for _, s := range all {
		if last := len(joined) - 1; last >= 0 && s.from.Sub(joined[last].to) <= hole {
			if s.to.After(joined[last].to) {
				joined[last].to = s.to
			}
			continue
		}
		joined = append(joined, s)
	}
	return joined
}

// or returns the union.
func (s spans) or(other spans) spans {
	if len(s) == 0 || len(other) == 0 {
		return append(s, other...)
	}
	return newSpans(slices.Concat(s, other), 0)
}

// both returns the intersection.
func (s spans) both(other spans) (common spans) {
	for i, j := 0, 0; i < len(s) && j < len(other); {
		if c := cross(s[i], other[j]); c.to.After(c.from) {
			common = append(common, c)
		}
		if s[i].to.Before(other[j].to) {
			i++
		} else {
			j++
		}
	}
	return common
}

// without returns s minus other.
func (s spans) without(other spans) (rest spans) {
	j := 0
	for _, one := range s {
		for j < len(other) && !other[j].to.After(one.from) {
			j++
		}
		for k := j; k < len(other) && other[k].from.Before(one.to); k++ {
			if other[k].from.After(one.from) {
				rest = append(rest, span{one.from, other[k].from})
			}
			one.from = later(one.from, other[k].to)
		}
		if one.to.After(one.from) {
			rest = append(rest, one)
		}
	}
	return rest
}

func (s spans) total() (d time.Duration) {
	for _, one := range s {
		d += one.length()
	}
	return d
}

// within returns how much of t is in s.
func (s spans) within(t span) time.Duration { return s.both(spans{t}).total() }

func (s spans) has(t time.Time) bool {
	return slices.ContainsFunc(s, func(one span) bool { return !t.Before(one.from) && t.Before(one.to) })
}

// cross returns the intersection. An empty one ends before it begins.
func cross(a, b span) span { return span{later(a.from, b.from), earlier(a.to, b.to)} }

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

func earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}
