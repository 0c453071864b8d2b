package week

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/conclave-voice/conclave/internal/refusal"
)

const maxHolidayName = 60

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

	listEntry  = regexp.MustCompile(`(?:\([^()\n]*\)|[^,;\n])+`)
	withName   = regexp.MustCompile(`^([^()]*)\((.*)\)\s*$`)
	withTimes  = regexp.MustCompile(`^(.+?) (?:from )?` + clockPattern + `-` + clockPattern + `$`)
	fromTime   = regexp.MustCompile(`^(.+) (?:from|after) ` + clockPattern + `$`)
	untilTime  = regexp.MustCompile(`^(.+)(?:-| before )(\d\d?(?::\d\d ?(?:am|pm)?| ?[ap]m))$`)
	clockWords = strings.NewReplacer("a.m.", "am", "p.m.", "pm", "12 noon", "12pm", "noon", "12pm", "midnight", "12am")
)

// ParseHolidays reads a list such as "Dec 24 from 12:00, Dec 25-26 (Christmas), Good Friday; last Monday of May; 2027-08-02 to
// 2027-08-13". Its errors name the fix.
func ParseHolidays(text string) (list []Holiday, _ error) {
	for _, entry := range entries(text) {
		h, err := ParseHoliday(entry)
		if err != nil {
			return nil, err
		}
		list = append(list, h)
	}
	return list, nil
}

func entries(text string) []string {
	all := listEntry.FindAllString(commaBeforeYear.ReplaceAllString(text, " $1"), -1)
	return slices.DeleteFunc(all, func(entry string) bool { return strings.TrimSpace(entry) == "" })
}

// AmbiguousYears returns the yearly holidays of a list that may be meant for the year of a later one, as in "26 March, 29 March 2027".
func AmbiguousYears(text string) (ambiguous []Holiday) {
	for line := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == ';' || r == '\n' }) {
		var yearly []Holiday
		for _, entry := range entries(line) {
			switch h, err := ParseHoliday(entry); {
			case err != nil || h.moves():
			case h.first.Year() == 0:
				yearly = append(yearly, h)
			case !strings.Contains(entry, h.first.Format(time.DateOnly)):
				ambiguous, yearly = append(ambiguous, yearly...), nil
			}
		}
	}
	return ambiguous
}

// ParseHoliday reads one entry of a list.
func ParseHoliday(typed string) (Holiday, error) {
	text, name := typed, ""
	if parts := withName.FindStringSubmatch(typed); parts != nil {
		text, name = parts[1], HolidayName(parts[2])
	}
	text = ordinal.ReplaceAllString(tidy(text), "$1")
	h, valid := parseWholeDays(text)
	if !valid {
		h, valid = parsePartOfDay(clockWords.Replace(text))
	}
	if !valid {
		typed = fmt.Sprintf("%.64s", strings.TrimSpace(typed))
		return Holiday{}, refusal.Mark(fmt.Errorf("%q: write Dec 25, Dec 24 to Jan 1, last Monday of May, Good Friday or Easter +39 for "+
			"every year; 2027-03-26 or 2027-08-02 to 2027-08-13 for one; and Dec 24 12:00-24:00 for a part of one day", typed), "", "holiday-date")
	}
	h.name = name
	return h, nil
}

// HolidayName returns a name as a list can hold it: short, on one line, and without parentheses.
func HolidayName(text string) string {
	text = strings.NewReplacer("(", "[", ")", "]").Replace(text)
	words := strings.FieldsFunc(strings.ToValidUTF8(text, "?"), func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) })
	return strings.TrimSpace(fmt.Sprintf("%.*s", maxHolidayName, strings.Join(words, " ")))
}

// parsePartOfDay refuses a range of days, whose times could be meant for each day or for its ends.
func parsePartOfDay(text string) (h Holiday, valid bool) {
	if parts := fromTime.FindStringSubmatch(text); parts != nil {
		if begin, _ := readClock(parts[2:]); begin.vague && begin.minutes < earliestMorning {
			return h, false
		}
		text += "-24:00"
	}
	for _, text := range []string{text, untilTime.ReplaceAllString(text, "$1 00:00-$2")} {
		parts := withTimes.FindStringSubmatch(text)
		if parts == nil {
			continue
		}
		from, to, err := readTimes(parts[2:5], parts[5:])
		if h, valid = parseWholeDays(parts[1]); valid {
			if to-from < minutesOfDay {
				h.from, h.to = from, to
			}
			return h, err == nil && from < to && h.first.Equal(h.last)
		}
	}
	return h, false
}

func parseWholeDays(text string) (_ Holiday, valid bool) {
	const mostHyphens = 5
	text = daysAfterMonth.ReplaceAllString(text, "$1 $2$4-$1 $3$4")
	text = daysBeforeMonth.ReplaceAllString(text, "$1 $3$4-$2 $3$4")
	if day, valid := parseDate(text); valid {
		return Holiday{first: day, last: day}, true
	}
	parts := strings.SplitN(text, "-", mostHyphens+1)
	for i := range parts {
		first, validFirst := parseDate(strings.Join(parts[:i], "-"))
		last, validLast := parseDate(strings.Join(parts[i:], "-"))
		yearly := first.Year() == 0
		ordered := !last.Before(first) || yearly && last.Month() != first.Month()
		if validFirst && validLast && yearly == (last.Year() == 0) && ordered {
			return Holiday{first: first, last: last}, true
		}
	}
	day, valid := parseMoving(text)
	return Holiday{moving: day}, valid
}

func parseDate(text string) (_ time.Time, valid bool) {
	for _, layout := range dateLayouts {
		if day, err := time.Parse(layout, text); err == nil {
			return day, true
		}
	}
	return time.Time{}, false
}
