package spreadsheet

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// DayOrder selects how a date such as 03/04/2027 is read. The zero value refuses it.
type DayOrder string

// The orders, as users name them.
const (
	DayFirst   DayOrder = "day-first"
	MonthFirst DayOrder = "month-first"
)

// Dates reads the dates of a table.
type Dates struct {
	order     DayOrder
	since1904 bool
}

var numericDate = regexp.MustCompile(`\b(\d{1,2})([./-]) ?(\d{1,2})[./-] ?(?:\d{4}|\d\d)\b`)

// DatesOf infers the date format of some columns. Unless the order is stated, a date such as 15/01/2027 settles it.
func DatesOf(t Table, stated DayOrder, columns ...int) Dates {
	d := Dates{order: stated, since1904: len(t.Rows) > 0 && t.Rows[0].Since1904}
	if stated != "" {
		return d
	}
	seen := map[DayOrder]bool{}
	for _, at := range columns {
		previous := ""
		for _, row := range t.Rows {
			if text := row.Cell(at); text != previous {
				for _, parts := range numericDate.FindAllStringSubmatch(text, -1) {
					seen[onlyOrder(atoi(parts[1]), atoi(parts[3]))] = true
				}
				previous = text
			}
		}
	}
	if seen[DayFirst] && !seen[MonthFirst] {
		d.order = DayFirst
	} else if seen[MonthFirst] && !seen[DayFirst] {
		d.order = MonthFirst
	}
	return d
}

// onlyOrder returns the order in which two numbers are a day and a month, or "" if both or neither fit.
func onlyOrder(first, second int) DayOrder {
	switch {
	case first > 12 && second <= 12:
		return DayFirst
	case second > 12 && first <= 12:
		return MonthFirst
	}
	return ""
}

// Date is a date, perhaps with a time of day.
type Date struct {
	Wall     time.Time // as written; in UTC unless HasZone
	HasClock bool
	HasZone  bool
}

// In returns the instant. The zone counts if the cell names none.
func (d Date) In(zone *time.Location) time.Time {
	if w := d.Wall; !d.HasZone {
		return time.Date(w.Year(), w.Month(), w.Day(), w.Hour(), w.Minute(), w.Second(), 0, zone).UTC()
	}
	return d.Wall.UTC()
}

// String writes the date as in ISO 8601, with the parts that the cell has.
func (d Date) String() string {
	switch {
	case d.HasZone:
		return d.Wall.Format(time.RFC3339)
	case d.HasClock:
		return strings.TrimSuffix(d.Wall.Format(time.DateTime), ":00")
	}
	return d.Wall.Format(time.DateOnly)
}

// ErrNoDate is returned for a cell that has none of the known forms.
var ErrNoDate = errors.New("this is not a date; write it like 2027-03-31")

// dateForms are the ways to write a date, each with its parts in order: year, month, name of the month, day; ? is a day or a month.
var dateForms = []struct {
	pattern *regexp.Regexp
	parts   string
}{
	{regexp.MustCompile(`^(\d{4})[-/.年] ?(\d{1,2})[-/.月] ?(\d{1,2})日?`), "ymd"},
	{regexp.MustCompile(`^((?:19|20)\d\d)(\d\d)(\d\d)`), "ymd"},
	{regexp.MustCompile(`^(\d{1,2})[./-] ?(\d{1,2})[./-] ?(\d{4}|\d\d)\b`), "??y"},
	{regexp.MustCompile(`^(\d{1,2})(?:st|nd|rd|th|\.)?[ /-]?(\pL{3,9})\.?,?[ /-]?(\d{4}|\d\d)\b`), "dny"},
	{regexp.MustCompile(`^(\pL{3,9})\.?[ -](\d{1,2})(?:st|nd|rd|th)?,?[ -](\d{4})\b`), "ndy"},
}

var (
	weekdayName = regexp.MustCompile(`^(mon|tue|wed|thu|fri|sat|sun)[a-z]*,? `)
	timeOfDay   = regexp.MustCompile(`^(?:t|,? )(\d{1,2}):(\d\d)(?::(\d\d)(?:\.\d+)?)? ?(am|pm)? ?(z|utc|gmt)?(?:([+-])(\d\d?):?(\d\d)?)?$`)
	// monthNames are in English, German and Spanish. Three letters or more of a name stand for it.
	monthNames = []string{"january januar enero", "february februar febrero", "march märz mrz marzo", "april abril", "may mai mayo",
		"june juni junio", "july juli julio", "august agosto", "september septiembre", "october oktober octubre", "november noviembre",
		"december dezember diciembre"}
)

// Read reads a date, with the time of day and the offset from UTC that may follow it.
func (d Dates) Read(text string) (Date, error) {
	if days, err := strconv.ParseFloat(text, 64); err == nil && days > minSerial && days < 100_000 { // a date cell that has lost its format
		wall := serialTime(days, d.since1904)
		return Date{Wall: wall, HasClock: !wall.Equal(wall.Truncate(24 * time.Hour))}, nil
	}
	text, weekday := strings.ToLower(text), ""
	if parts := weekdayName.FindStringSubmatch(text); parts != nil {
		text, weekday = text[len(parts[0]):], parts[1]
	}
	for _, form := range dateForms {
		parts := form.pattern.FindStringSubmatch(text)
		if parts == nil {
			continue
		}
		day, err := d.day(form.parts, parts)
		if err != nil {
			return Date{}, err
		}
		if weekday != "" && !strings.EqualFold(day.Format("Mon"), weekday) {
			return Date{}, fmt.Errorf("%s is a %s; correct the date or the weekday", day.Format(time.DateOnly), day.Weekday())
		}
		return withClock(day, text[len(parts[0]):])
	}
	return Date{}, ErrNoDate
}

// day makes a date of a match of one of dateForms.
func (d Dates) day(kinds string, match []string) (time.Time, error) {
	if kinds == "??y" {
		first, second, order := atoi(match[1]), atoi(match[2]), d.order
		if order == "" {
			order = onlyOrder(first, second)
		}
		switch {
		case order == MonthFirst:
			kinds = "mdy"
		case order == DayFirst || first == second || strings.Contains(match[0], "."):
			kinds = "dmy"
		default:
			return time.Time{}, errors.New("either the month or the day may come first; say which with --days, or write it like 2027-03-31")
		}
	}
	var year, month, day int
	for i, kind := range kinds {
		switch part := match[i+1]; kind {
		case 'y':
			year = atoi(part)
			if len(part) == 2 {
				year += 2000
			}
		case 'm':
			month = atoi(part)
		case 'd':
			day = atoi(part)
		case 'n':
			if month = monthNamed(part); month == 0 {
				return time.Time{}, ErrNoDate
			}
		}
	}
	date := time.Date(year, time.Month(month), day, 0, 0, 0, 0, time.UTC)
	if date.Day() != day || int(date.Month()) != month {
		return date, fmt.Errorf("there is no day %d in month %d; write it like 2027-03-31", day, month)
	}
	return date, nil
}

func monthNamed(name string) int {
	return 1 + slices.IndexFunc(monthNames, func(names string) bool { return strings.Contains(" "+names, " "+name) })
}

// withClock adds the time of day that follows a date.
func withClock(day time.Time, text string) (Date, error) {
	if text == "" {
		return Date{Wall: day}, nil
	}
	parts := timeOfDay.FindStringSubmatch(text)
	if parts == nil {
		return Date{}, ErrNoDate
	}
	hour, minute, second, half := atoi(parts[1]), atoi(parts[2]), atoi(parts[3]), parts[4]
	if hour > 23 || minute > 59 || second > 59 || half != "" && (hour < 1 || hour > 12) || atoi(parts[7]) > 14 {
		return Date{}, errors.New("this is not a time of day; write it like 14:30")
	}
	if half != "" {
		hour %= 12
		if half == "pm" {
			hour += 12
		}
	}
	zone := time.FixedZone("", atoi(parts[6]+"1")*(atoi(parts[7])*60+atoi(parts[8]))*60)
	wall := time.Date(day.Year(), day.Month(), day.Day(), hour, minute, second, 0, zone)
	return Date{Wall: wall, HasClock: true, HasZone: parts[5]+parts[6] != ""}, nil
}

// atoi reads digits that a pattern has matched; none are 0.
func atoi(digits string) int {
	n, _ := strconv.Atoi(digits)
	return n
}
