package script

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/conclave-voice/conclave/internal/week"
)

// condition holds if each name has one of its values. The name "time" has times of the week or days of the year, in the zone
// that the variable "zone" names.
type condition map[string]values

// values is written as a scalar or a list.
type values []string

func (v *values) UnmarshalYAML(node *yaml.Node) error {
	if node.Kind == yaml.ScalarNode {
		*v = values{node.Value}
		return nil
	}
	return node.Decode((*[]string)(v))
}

func (c condition) holds(f *filler, now time.Time) (bool, error) {
	all := true
	for name, wanted := range c {
		one := false
		for _, value := range wanted {
			if name != "time" {
				one = f.value(name) == f.text(value) || one
				continue
			}
			zone, err := week.Zone(f.variables["zone"])
			if err != nil {
				return false, fmt.Errorf("unknown time zone %.64q; write one such as Europe/Berlin", f.variables["zone"])
			}
			is, err := during(f.text(value), now.In(zone))
			if err != nil {
				return false, err
			}
			one = one || is
		}
		all = all && one
	}
	return all, nil
}

var (
	weekly   = regexp.MustCompile(`^([a-z]{3})[a-z]*(?: ?- ?([a-z]{3})[a-z]*)? (\d\d?):(\d\d) ?- ?(\d\d?):(\d\d)$`)
	weekdays = []string{"sun", "mon", "tue", "wed", "thu", "fri", "sat"}
)

// during reports whether now is in a comma-separated list of times, such as Mon-Fri 09:00-17:00, 12-25, 2027-03-26.
func during(times string, now time.Time) (is bool, err error) {
	for span := range strings.SplitSeq(strings.ReplaceAll(strings.ToLower(times), "–", "-"), ",") {
		if span = strings.Join(strings.Fields(span), " "); span == "" {
			continue
		}
		within, valid := onDay(span, now)
		if !valid {
			within, valid = inWeek(span, now)
		}
		if !valid {
			return false, fmt.Errorf("the time %.64q: write days and hours such as Mon-Fri 09:00-17:00, or a day such as 12-25 or 2027-03-26", span)
		}
		is = is || within
	}
	return is, nil
}

func onDay(day string, now time.Time) (is, valid bool) {
	for _, layout := range []string{"01-02", time.DateOnly} {
		if _, err := time.Parse(layout, day); err == nil {
			return now.Format(layout) == day, true
		}
	}
	return false, false
}

// inWeek treats hours that end before they begin as extending into the next day.
func inWeek(span string, now time.Time) (is, valid bool) {
	m := weekly.FindStringSubmatch(span)
	if m == nil {
		return false, false
	}
	first, last := slices.Index(weekdays, m[1]), slices.Index(weekdays, m[2])
	if m[2] == "" {
		last = first
	}
	from, fromValid := minuteOf(m[3], m[4])
	until, untilValid := minuteOf(m[5], m[6])
	day, minute := int(now.Weekday()), now.Hour()*60+now.Minute()
	if until <= from {
		until += dayMinutes
		if minute < from {
			day, minute = day+6, minute+dayMinutes
		}
	}
	return (day-first+7)%7 <= (last-first+7)%7 && minute >= from && minute < until, first >= 0 && last >= 0 && fromValid && untilValid
}

const dayMinutes = 24 * 60

func minuteOf(hours, minutes string) (minute int, valid bool) {
	d, err := time.ParseDuration(hours + "h" + minutes + "m")
	return int(d.Minutes()), err == nil && minutes < "60" && d.Minutes() <= dayMinutes
}
