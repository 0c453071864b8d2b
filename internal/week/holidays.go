package week

import (
	"fmt"
	"slices"
	"time"
)

// Holiday is a range of calendar days, a day that moves, or a part of one day. Dates are midnights in UTC.
type Holiday struct {
	first, last time.Time // with the year 0 if it returns every year
	moving      movingDay // replaces first and last, unless it is zero
	from, to    int       // minutes since midnight; both are 0 for whole days
	name        string
}

const yearlyLayout = "Jan 2"

func date(year int, month time.Month, day int) time.Time {
	return time.Date(year, month, day, 0, 0, 0, 0, time.UTC)
}

func (h Holiday) moves() bool { return h.moving != movingDay{} }

// Name may be empty.
func (h Holiday) Name() string { return h.name }

// Unnamed returns the same days without a name.
func (h Holiday) Unnamed() Holiday {
	h.name = ""
	return h
}

// IsPlain reports whether it has only fixed dates: no rule, no times and no name.
func (h Holiday) IsPlain() bool { return h == Holiday{first: h.first, last: h.last} }

// Has reports whether a local time is within the holiday.
func (h Holiday) Has(local time.Time) bool {
	if minute := local.Hour()*60 + local.Minute(); h.to != 0 && (minute < h.from || minute >= h.to) {
		return false
	}
	first, _, found := h.Next(local)
	return found && !first.After(date(local.Date()))
}

// Next returns the first occurrence that does not end before the date of a local time.
func (h Holiday) Next(local time.Time) (first, last time.Time, found bool) {
	today := date(local.Date())
	if !h.moves() && h.first.Year() != 0 {
		return h.first, h.last, !h.last.Before(today)
	}
	for year := today.Year() - 1; ; year++ { // 29 February pauses for eight years at most
		if first, last = h.in(year); !last.Before(today) && !last.Before(first) {
			return first, last, true
		}
	}
}

// SortHolidays sorts by the next occurrences. Holidays that are over come last.
func SortHolidays(list []Holiday, local time.Time) {
	next := map[Holiday]time.Time{}
	for _, h := range list {
		first, _, found := h.Next(local)
		if !found {
			first = first.AddDate(10_000, 0, 0)
		}
		next[h] = first
	}
	slices.SortStableFunc(list, func(a, b Holiday) int { return next[a].Compare(next[b]) })
}

// in returns the occurrence of a year. For 29 February of a common year, last is before first.
func (h Holiday) in(year int) (first, last time.Time) {
	if h.moves() {
		day := h.moving.in(year)
		return day, day
	}
	first = h.first.AddDate(year, 0, 0)
	if h.last.Before(h.first) { // over New Year
		year++
	}
	if last = h.last.AddDate(year, 0, 0); last.Month() != h.last.Month() {
		last = last.AddDate(0, 0, -1)
	}
	return first, last
}

// Times returns the part of the day, such as "12:00-24:00", or "" for whole days.
func (h Holiday) Times() string {
	if h.to == 0 {
		return ""
	}
	return Span{All, h.from, h.to}.String()
}

// String formats h in the syntax of ParseHolidays.
func (h Holiday) String() string {
	layout := time.DateOnly
	if h.first.Year() == 0 {
		layout = yearlyLayout
	}
	text := h.first.Format(layout)
	if h.moves() {
		text = h.moving.String()
	} else if !h.first.Equal(h.last) {
		text += " to " + h.last.Format(layout)
	}
	if h.to != 0 {
		text += " " + h.Times()
	}
	if h.name != "" {
		text += fmt.Sprintf(" (%s)", h.name)
	}
	return text
}

// MarshalText writes String.
func (h Holiday) MarshalText() ([]byte, error) { return []byte(h.String()), nil }

// UnmarshalText reads one entry of ParseHolidays.
func (h *Holiday) UnmarshalText(text []byte) (err error) {
	*h, err = ParseHoliday(string(text))
	return err
}
