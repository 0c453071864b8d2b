package week

import (
	"fmt"
	"regexp"
	"strings"
	"time"
)

// Holiday is a range of calendar days. Its dates have the year 0 if it returns every year.
type Holiday struct{ first, last time.Time }

const yearlyLayout = "Jan 2"

// dateLayouts have no slashes, because 1/5 is in January for some and in May for others.
var dateLayouts = []string{
	time.DateOnly, yearlyLayout, "January 2", "2 Jan", "2 January", "2.1.",
	"Jan 2 2006", "January 2 2006", "2 Jan 2006", "2 January 2006", "2.1.2006",
}

var (
	commaBeforeYear = regexp.MustCompile(`, *(\d{4}(?:$|[^-\d]|-\D))`)
	ordinal         = regexp.MustCompile(`(\d)(?:st|nd|rd|th)\b`)
	daysAfterMonth  = regexp.MustCompile(`^([a-z]+) (\d+)-(\d+)( \d{4})?$`)
	daysBeforeMonth = regexp.MustCompile(`^(\d+)-(\d+) ([a-z]+)( \d{4})?$`)
)

// ParseHolidays reads a list such as "Dec 24-26, 1 May; 2027-03-26 to 2027-03-29". Its errors name the fix.
func ParseHolidays(text string) (list []Holiday, _ error) {
	text = commaBeforeYear.ReplaceAllString(text, " $1")
	for entry := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == ',' || r == ';' || r == '\n' }) {
		if strings.TrimSpace(entry) == "" {
			continue
		}
		h, err := parseHoliday(entry)
		if err != nil {
			return nil, err
		}
		list = append(list, h)
	}
	return list, nil
}

func parseHoliday(typed string) (Holiday, error) {
	const mostHyphens = 5
	text := ordinal.ReplaceAllString(tidy(typed), "$1")
	text = daysAfterMonth.ReplaceAllString(text, "$1 $2$4-$1 $3$4")
	text = daysBeforeMonth.ReplaceAllString(text, "$1 $3$4-$2 $3$4")
	if day, valid := parseDate(text); valid {
		return Holiday{day, day}, nil
	}
	parts := strings.SplitN(text, "-", mostHyphens+1)
	for i := range parts {
		first, validFirst := parseDate(strings.Join(parts[:i], "-"))
		last, validLast := parseDate(strings.Join(parts[i:], "-"))
		yearly := first.Year() == 0
		ordered := !last.Before(first) || yearly && last.Month() != first.Month()
		if validFirst && validLast && yearly == (last.Year() == 0) && ordered {
			return Holiday{first, last}, nil
		}
	}
	return Holiday{}, fmt.Errorf("%.64q: write Dec 25 or Dec 24 to Jan 1 for every year, and 2027-03-26 or 2027-08-02 to 2027-08-13 for one",
		strings.TrimSpace(typed))
}

func parseDate(text string) (_ time.Time, valid bool) {
	for _, layout := range dateLayouts {
		if day, err := time.Parse(layout, text); err == nil {
			return day, true
		}
	}
	return time.Time{}, false
}

// Has reports whether the date of a local time is one of the holiday's.
func (h Holiday) Has(local time.Time) bool {
	year, month, day := local.Date()
	if h.first.Year() == 0 {
		year = 0 // a leap year
	}
	date := time.Date(year, month, day, 0, 0, 0, 0, time.UTC)
	if h.last.Before(h.first) { // over New Year
		return !date.Before(h.first) || !date.After(h.last)
	}
	return !date.Before(h.first) && !date.After(h.last)
}

// String formats h in the syntax of ParseHolidays.
func (h Holiday) String() string {
	layout := time.DateOnly
	if h.first.Year() == 0 {
		layout = yearlyLayout
	}
	if h.first.Equal(h.last) {
		return h.first.Format(layout)
	}
	return h.first.Format(layout) + " to " + h.last.Format(layout)
}

// MarshalText writes String.
func (h Holiday) MarshalText() ([]byte, error) { return []byte(h.String()), nil }

// UnmarshalText reads one entry of ParseHolidays.
func (h *Holiday) UnmarshalText(text []byte) (err error) {
	*h, err = parseHoliday(string(text))
	return err
}
