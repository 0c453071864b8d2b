package week

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	noon            = minutesOfDay / 2
	earliestMorning = 7 * 60
	clockPattern    = `(\d\d?)(?:[:.h]?(\d\d))? ?(am|pm|h)?`
	separators      = " ,;:&/+"
)

var (
	rangeWords = regexp.MustCompile(` ?(?:[-‐‑–—−]|\b(?:to|till|until|through|thru)\b) ?`)
	synonyms   = strings.NewReplacer(
		"a.m.", "am", "p.m.", "pm", "12 noon", "12pm", "noon", "12pm", "midnight", "12am", " and ", ",", " from ", " ",
		"weekdays", "mon-fri", "weekends", "sat-sun", "weekend", "sat-sun", "every day", "mon-sun", "daily", "mon-sun",
		"24/7", "mon-sun 00-24", "all day", "00-24", "24 hours", "00-24")

	typedDays  = regexp.MustCompile(`^([a-z]+)\.?(?:-([a-z]+)\.?)?`)
	typedTimes = regexp.MustCompile(`^` + clockPattern + `-` + clockPattern + `\b`)

	errHours = errors.New("write days and then their times, such as Mon-Fri 9:00-12:30, 14:00-18:00; Sat 9am-1pm")
)

// tidy returns a text in lower case, with single blanks, and with a bare hyphen in each range.
func tidy(text string) string {
	return rangeWords.ReplaceAllString(strings.Join(strings.Fields(strings.ToLower(text)), " "), "-")
}

// ParseHours reads opening hours as they stand on a door: "Mon-Fri 9-12:30, 14-18; Sat 9am to 1pm; Sun closed". Its errors name the fix.
func ParseHours(text string) (spans []Span, _ error) {
	var days, closed Days
	complete := true // the days so far have their times
	rest := strings.TrimRight(synonyms.Replace(tidy(text)), ".")
	for rest = strings.Trim(rest, separators); rest != ""; rest = strings.TrimLeft(rest, separators) {
		times, words := typedTimes.FindStringSubmatch(rest), typedDays.FindStringSubmatch(rest)
		switch {
		case times != nil && days != 0:
			from, to, err := readTimes(times[1:4], times[4:])
			if err != nil {
				return nil, fmt.Errorf("%q: %w", times[0], err)
			}
			spans, complete, rest = append(spans, Span{days, from, to}), true, rest[len(times[0]):]
		case words == nil:
			return nil, fmt.Errorf("%.24q: %w", rest, errHours)
		case words[0] == "closed" && !complete:
			closed, days, complete, rest = closed|days, 0, true, rest[len(words[0]):]
		default:
			more, err := parseDays(dayName(words[1]) + "-" + dayName(cmp.Or(words[2], words[1])))
			if err != nil {
				return nil, fmt.Errorf("%.24q: %w", words[0], errHours)
			}
			if complete {
				days = 0
			}
			days, complete, rest = days|more, false, rest[len(words[0]):]
		}
	}
	for i := range spans {
		spans[i].Days &^= closed
	}
	spans = slices.DeleteFunc(spans, func(s Span) bool { return s.Days == 0 })
	if !complete || closed != 0 && len(spans) == 0 {
		return nil, fmt.Errorf("%.64q: %w", text, errHours)
	}
	return spans, nil
}

// Hours formats s in the syntax of ParseHours.
func (s Span) Hours() string {
	return fmt.Sprintf("%v %02d:%02d-%02d:%02d", s.Days, s.From/60, s.From%60, s.To/60, s.To%60)
}

// dayName returns the entry of names for the only day that begins with a word, or "".
func dayName(word string) string {
	var found []string
	for day, name := range names {
		if strings.HasPrefix(strings.ToLower(time.Weekday(day).String())+"s", word) {
			found = append(found, name)
		}
	}
	if len(found) != 1 {
		return ""
	}
	return found[0]
}

// clockTime is a typed time of day.
type clockTime struct {
	minutes int
	// vague is set if it may be twelve hours later, as "5" and "5:30" may. twelveHour is set if it has am or pm.
	vague, twelveHour bool
}

// readClock takes the groups of clockPattern.
func readClock(parts []string) (_ clockTime, valid bool) {
	hour, _ := strconv.Atoi(parts[0])
	minute, _ := strconv.Atoi(parts[1]) // 0 if it is left out
	t := clockTime{minutes: hour*60 + minute, twelveHour: strings.HasSuffix(parts[2], "m")}
	if !t.twelveHour {
		t.vague = hour <= 12 && parts[0][0] != '0' && len(parts[0]+parts[1]) < len("1030") && parts[2] == ""
		return t, minute < 60 && t.minutes <= minutesOfDay
	}
	t.minutes %= noon
	if parts[2] == "pm" {
		t.minutes += noon
	}
	return t, minute < 60 && hour >= 1 && hour <= 12
}

// readTimes returns the From and To of a span.
func readTimes(first, last []string) (from, to int, _ error) {
	begin, validBegin := readClock(first)
	end, validEnd := readClock(last)
	from, to = begin.minutes, cmp.Or(end.minutes, minutesOfDay)
	switch {
	case !validBegin || !validEnd || from == minutesOfDay:
		return 0, 0, errors.New("write times from 00:00 to 24:00, or from 1 to 12 with am or pm")
	case begin.vague && end.twelveHour && from < earliestMorning && from+noon < to: // 1-5pm
		from += noon
	case begin.vague && end.twelveHour && (from+noon < to || to <= from), // 8-10pm
		begin.vague && !end.twelveHour && from < earliestMorning && to <= noon: // 1-5
		return 0, 0, errors.New("it may begin before or after noon; add am or pm, or write it like 06:00 or 18:00")
	case end.vague && to <= from && from < to+noon && (from < noon+60 || begin.twelveHour): // 9-5
		to = (to+noon-1)%minutesOfDay + 1
	}
	return from, to, nil
}
