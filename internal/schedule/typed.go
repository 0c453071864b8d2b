package schedule

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Typed dates are parsed in English, German and Spanish. Ambiguous ones, such as 3/4/2026, are refused.

// forms are the date formats, each with its parts in order.
var forms = []struct {
	pattern *regexp.Regexp
	parts   string // y, m (a number), n (a name) and d; ? is a day or a month
}{
	{regexp.MustCompile(`\b(\d{4})[-/.](\d{1,2})[-/.](\d{1,2})`), "ymd"},
	{regexp.MustCompile(`\b(\d{1,2})\. ?(\d{1,2})\. ?(\d{4}|\d{2})\b`), "dmy"},
	{regexp.MustCompile(`\b(\d{1,2})[-/](\d{1,2})[-/](\d{4}|\d{2})\b`), "??y"},
	{regexp.MustCompile(`\b(\d{1,2})(?:st|nd|rd|th|\.|º)?(?: of| de)? (\pL+)\.?,?(?: del?)? (\d{4})\b`), "dny"},
	{regexp.MustCompile(`(\pL+)\.? (\d{1,2})(?:st|nd|rd|th)?,? (\d{4})\b`), "ndy"},
}

// hour is a time of day, after the date or before it.
var hour = regexp.MustCompile(`^(?:t|at|um|a las?)? ?(\d{1,2})(?:[:.h](\d{2}))?(?::(\d{2}))? ?(am|pm|a\. ?m\.|p\. ?m\.|uhr|h|o'clock)?$`)

// names begins with the first three letters of each month and weekday, in the languages above.
var (
	months = []string{"jan ene", "feb", "mar mär mrz", "apr abr", "may mai", "jun", "jul", "aug ago", "sep", "oct okt", "nov", "dec dez dic"}
	days   = []string{"sun son dom", "mon lun", "tue die mar", "wed mit mié mie", "thu don jue", "fri fre vie", "sat sam sáb sab"}
)

// named finds a month or weekday by prefix; -1 if there is none.
func named(names []string, name string) int {
	runes := []rune(name)
	if len(runes) < 3 {
		return -1
	}
	return slices.IndexFunc(names, func(starts string) bool { return strings.Contains(" "+starts+" ", " "+string(runes[:3])+" ") })
}

// readDate parses a date as people type it, and returns the remaining text.
func readDate(text string) (date time.Time, rest string, err error) {
	text = strings.ToLower(strings.Join(strings.Fields(text), " "))
	for _, form := range forms {
		found := form.pattern.FindStringSubmatchIndex(text)
		if found == nil {
			continue
		}
		part := func(i int) string { return text[found[2*i+2]:found[2*i+3]] }
		var year, month, day int
		for i, kind := range form.parts {
			n, _ := strconv.Atoi(part(i)) // a name is no number
			switch kind {
			case 'y':
				year = n
				if len(part(i)) == 2 {
					year += 2000
				}
			case 'm':
				month = n
			case 'd':
				day = n
			case 'n':
				month = named(months, part(i)) + 1
			}
		}
		if form.parts == "??y" {
			if day, month, err = dayAndMonth(part(0), part(1), year); err != nil {
				return date, "", err
			}
		}
		date = time.Date(year, time.Month(month), day, 0, 0, 0, 0, time.UTC)
		if month < 1 || date.Day() != day || date.Month() != time.Month(month) {
			return date, "", fmt.Errorf("there is no date %q; write it like 2026-03-31", text[found[0]:found[1]])
		}
		rest, err = withoutWeekday(date, strings.Trim(text[:found[0]]+" "+text[found[1]:], " ,"))
		return date, rest, err
	}
	return date, "", fmt.Errorf("%q has no date with its year; write it like 2026-03-31", text)
}

// dayAndMonth identifies the day and the month, if they are unambiguous.
func dayAndMonth(first, second string, year int) (day, month int, err error) {
	a, _ := strconv.Atoi(first) // the pattern has digits only
	b, _ := strconv.Atoi(second)
	switch {
	case a == b || a > 12:
		return a, b, nil
	case b > 12:
		return b, a, nil
	}
	return 0, 0, fmt.Errorf("%s/%s may be %d %s or %d %s: write %d-%02d-%02d or %d-%02d-%02d", first, second, a, time.Month(b), b, time.Month(a), year, b, a, year, a, b)
}

// withoutWeekday takes the name of the day off, which must be that of the date.
func withoutWeekday(date time.Time, rest string) (string, error) {
	name, others, _ := strings.Cut(rest, " ")
	name = strings.TrimRight(name, ",.")
	day := named(days, name)
	if day < 0 {
		return rest, nil
	}
	if day != int(date.Weekday()) {
		return "", fmt.Errorf("%s is a %s, and not a %s: write one of them", date.Format(time.DateOnly), date.Weekday(), name)
	}
	return strings.Trim(others, " ,"), nil
}

// readTime parses a date and a time of day as people type them, as local time in zone.
func readTime(text string, zone *time.Location) (time.Time, error) {
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04Z07:00"} {
		if at, err := time.Parse(layout, strings.ToUpper(strings.TrimSpace(text))); err == nil {
			return clock(at, zone), nil
		}
	}
	date, rest, err := readDate(text)
	if err != nil {
		return date, err
	}
	if rest == "" {
		return date, fmt.Errorf("%q has no time of day; write it like %s 14:30", text, date.Format(time.DateOnly))
	}
	found := hour.FindStringSubmatch(rest)
	if found == nil {
		return date, fmt.Errorf("%q is not a time of day; write it like 14:30", rest)
	}
	if seconds := found[3]; seconds != "" && seconds != "00" {
		return date, fmt.Errorf("%q has seconds; write the time in whole minutes, like 14:30", text)
	}
	hours, _ := strconv.Atoi(found[1]) // the pattern has digits only
	minutes, _ := strconv.Atoi(found[2])
	if half := found[4]; half != "" && (half[0] == 'a' || half[0] == 'p') {
		if hours < 1 || hours > 12 {
			return date, fmt.Errorf("%q is not a time of day; write it like 14:30 or 2:30 pm", rest)
		}
		hours %= 12
		if half[0] == 'p' {
			hours += 12
		}
	}
	if hours > 23 || minutes > 59 {
		return date, fmt.Errorf("%q is not a time of day; write it like 14:30", rest)
	}
	return date.Add(time.Duration(hours)*time.Hour + time.Duration(minutes)*time.Minute), nil
}
