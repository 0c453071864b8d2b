package report

import (
	"fmt"
	"time"
)

// Month is a calendar month in a time zone.
type Month struct {
	year  int
	month time.Month
	zone  *time.Location
}

const monthLayout = "2006-01"

// MonthOf returns the month of an instant.
func MonthOf(t time.Time, zone *time.Location) Month {
	year, month, _ := t.In(zone).Date()
	return Month{year, month, zone}
}

// ParseMonth reads a month such as 2026-03.
func ParseMonth(text string, zone *time.Location) (Month, error) {
	t, err := time.Parse(monthLayout, text)
	if err != nil || t.Year() < 2000 || t.Year() > 2999 {
		return Month{}, fmt.Errorf("invalid month %q; write one such as 2026-03", text)
	}
	return Month{t.Year(), t.Month(), zone}, nil
}

func (m Month) String() string { return fmt.Sprintf("%04d-%02d", m.year, m.month) }

// Zone returns the name of the time zone.
func (m Month) Zone() string { return m.zone.String() }

// Add returns the month n months later.
func (m Month) Add(n int) Month {
	year, month, _ := time.Date(m.year, m.month+time.Month(n), 1, 0, 0, 0, 0, time.UTC).Date()
	return Month{year, month, m.zone}
}

// Start returns the month's first instant, in UTC.
func (m Month) Start() time.Time {
	// Where clocks change at midnight, it may occur twice or not at all, and time.Date may choose either side.
	t := time.Date(m.year, m.month, 1, 0, 0, 0, 0, m.zone).Add(-3 * time.Hour)
	for t.Month() != m.month {
		t = t.Add(15 * time.Minute)
	}
	return t.UTC()
}

// End returns the first instant of the next month.
func (m Month) End() time.Time { return m.Add(1).Start() }
