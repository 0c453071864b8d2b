package week

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// movingDay is a day whose date differs from year to year. It is counted from a weekday of a month, or from Easter.
type movingDay struct {
	month   time.Month
	nth     int // an index of nths
	weekday time.Weekday
	easter  string // westernEaster, orthodoxEaster or ""
	offset  int    // days
}

const (
	westernEaster  = "Easter Sunday"
	orthodoxEaster = "Orthodox Easter Sunday"
)

var (
	nths = []string{"last", "first", "second", "third", "fourth"}

	// feasts are in days from Easter Sunday.
	feasts = map[string]int{
		"maundy thursday": -3, "good friday": -2, "easter sunday": 0, "easter monday": 1, "ascension": 39, "ascension day": 39,
		"pentecost": 49, "whit sunday": 49, "pentecost monday": 50, "whit monday": 50, "corpus christi": 60,
	}

	weekdayOfMonth = regexp.MustCompile(`^(?:the )?(\w+) ([a-z]+) (?:of |in )?([a-z]+)$`)
	offsetInWords  = regexp.MustCompile(`^(?:the |(\d\d?) )?days? (before|after) (.+)$`)
	offsetWithSign = regexp.MustCompile(`^(.+?) ?([-+]) ?(\d\d?)(?: days?)?$`)
)

// parseMoving takes a tidy text.
func parseMoving(text string) (d movingDay, valid bool) {
	text, d.offset = cutOffset(text)
	feast, orthodox := strings.CutPrefix(text, "orthodox ")
	if days, known := feasts[feast]; known || feast == "easter" && d.offset != 0 { // Easter alone may mean one day or four
		d.easter, d.offset = westernEaster, d.offset+days
		if orthodox {
			d.easter = orthodoxEaster
		}
		return d, max(d.offset, -d.offset) < 100
	}
	words := weekdayOfMonth.FindStringSubmatch(text)
	if words == nil {
		return d, false
	}
	first, valid := parseDate(words[3] + " 1")
	d.month, d.weekday = first.Month(), time.Weekday(slices.Index(names[:], dayName(words[2])))
	d.nth = max(slices.Index(nths, words[1]), slices.Index([]string{"last", "1", "2", "3", "4"}, words[1]))
	return d, valid && d.weekday >= 0 && d.nth >= 0
}

func cutOffset(text string) (rest string, days int) {
	rest, count, direction := text, "0", ""
	if m := offsetInWords.FindStringSubmatch(text); m != nil {
		count, direction, rest = cmp.Or(m[1], "1"), m[2], m[3]
	} else if m := offsetWithSign.FindStringSubmatch(text); m != nil {
		rest, direction, count = m[1], m[2], m[3]
	}
	days, _ = strconv.Atoi(count) // the patterns allow only digits
	if direction == "before" || direction == "-" {
		days = -days
	}
	return rest, days
}

// in returns the date in a year. The offset may move it into the year before or after.
func (d movingDay) in(year int) time.Time {
	var day time.Time
	switch {
	case d.easter == westernEaster:
		day = Easter(year)
	case d.easter == orthodoxEaster:
		toFullMoon, julianLag := (19*(year%19)+15)%30, year/100-year/400-2
		day = onOrAfter(date(year, time.March, 22+toFullMoon+julianLag), time.Sunday)
	case d.nth == 0:
		day = onOrAfter(date(year, d.month+1, -6), d.weekday)
	default:
		day = onOrAfter(date(year, d.month, 7*d.nth-6), d.weekday)
	}
	return day.AddDate(0, 0, d.offset)
}

// Easter returns Easter Sunday of the Gregorian calendar, as midnight in UTC.
func Easter(year int) time.Time {
	golden, century := year%19, year/100
	toFullMoon := (century - century/4 - (8*century+13)/25 + 19*golden + 15) % 30
	if toFullMoon == 29 || toFullMoon == 28 && golden > 10 {
		toFullMoon--
	}
	return onOrAfter(date(year, time.March, 22+toFullMoon), time.Sunday)
}

func onOrAfter(day time.Time, weekday time.Weekday) time.Time {
	return day.AddDate(0, 0, int(weekday-day.Weekday()+7)%7)
}

func (d movingDay) String() string {
	text := d.easter
	if text == "" {
		text = fmt.Sprintf("%s %v of %v", nths[d.nth], d.weekday, d.month)
	}
	if d.offset != 0 {
		text += fmt.Sprintf(" %+d", d.offset)
	}
	return text
}
