package schedule

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/teambition/rrule-go"
)

// words are shorthands for common rules.
var words = map[string]string{
	"DAILY": "FREQ=DAILY", "WEEKLY": "FREQ=WEEKLY", "MONTHLY": "FREQ=MONTHLY", "YEARLY": "FREQ=YEARLY",
	"WEEKDAYS": "FREQ=WEEKLY;BYDAY=MO,TU,WE,TH,FR",
}

// untilDay finds an end that is a date, and no time of a day.
var untilDay = regexp.MustCompile(`UNTIL=[0-9]{8}(;|$)`)

// Limits of a rule, far above those that calendars write.
const (
	maxRuleLength = 500
	maxCount      = 10_000
)

// readRule parses a typed recurrence: a word or an iCalendar rule. It returns the last day separately; zero: none.
func readRule(text string, start time.Time, zone *time.Location) (rule string, last time.Time, err error) {
	text = strings.Trim(strings.ToUpper(strings.Join(strings.Fields(text), "")), ";")
	if word, known := words[text]; known || text == "" {
		return word, last, nil
	}
	if len(text) > maxRuleLength {
		return "", last, fmt.Errorf("the rule has %d characters; the limit is %d", len(text), maxRuleLength)
	}
	o, err := rrule.StrToROptionInLocation(text, zone)
	switch {
	case err != nil || !o.Dtstart.IsZero():
		return "", last, fmt.Errorf("%q: write daily, weekdays, weekly, monthly, yearly, or a rule of iCalendar (RFC 5545) such as FREQ=WEEKLY;INTERVAL=2;BYDAY=MO", text)
	case o.Freq > rrule.DAILY:
		return "", last, fmt.Errorf("%q: a conference repeats at most once a day; write DAILY, WEEKLY, MONTHLY or YEARLY after FREQ=", text)
	case len(o.Byhour)+len(o.Byminute)+len(o.Bysecond) > 0:
		return "", last, errors.New("leave out BYHOUR, BYMINUTE and BYSECOND: the start sets the time of day")
	case o.Count > maxCount:
		return "", last, fmt.Errorf("COUNT=%d: the limit is %d; leave COUNT out for a series without an end", o.Count, maxCount)
	}
	if !o.Until.IsZero() {
		last = clock(o.Until, zone)
		if !untilDay.MatchString(text) && sinceMidnight(last) < sinceMidnight(start) {
			last = last.AddDate(0, 0, -1) // it ends before that day's conference
		}
		o.Until = time.Time{}
	}
	return o.RRuleString(), last, nil
}

func sinceMidnight(shown time.Time) time.Duration {
	return shown.Sub(shown.Truncate(24 * time.Hour))
}
