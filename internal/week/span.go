package week

import (
	"cmp"
	"errors"
	"fmt"
	"math/bits"
	"slices"
	"strings"
	"time"
)

// Days is a set of days of the week: bit n is time.Weekday(n).
type Days uint8

// All is every day.
const All Days = 1<<7 - 1

// Has reports whether a day is in the set.
func (d Days) Has(day time.Weekday) bool { return d>>day&1 != 0 }

// Span is a part of the week: on each of its days it begins at From, and it lasts until the
// time of day To, which is that of the next day where To is not after From. Both are
// minutes since midnight by the clock on the wall, 0 to 1439 and 1 to 1440.
type Span struct {
	Days     Days
	From, To int
}

// At reports whether the span contains a local time, given as weekday and minutes since midnight. The result holds for at least the
// returned minutes, which do not pass midnight.
func (s Span) At(day time.Weekday, minute int) (holds bool, minutes int) {
	end := s.To // since the midnight before From
	if end <= s.From {
		end += minutesOfDay
	}
	switch yesterday := (day + 6) % 7; {
	case s.Days.Has(yesterday) && minute < end-minutesOfDay:
		return true, end - minutesOfDay - minute
	case s.Days.Has(day) && minute < s.From:
		return false, s.From - minute
	case s.Days.Has(day) && minute < end:
		return true, min(end, minutesOfDay) - minute
	}
	return false, minutesOfDay - minute
}

// Validate returns ErrSyntax if the span is invalid.
func (s Span) Validate() error {
	switch {
	case s.Days == 0 || s.Days > All:
		return fmt.Errorf("%w: it has no days, or invalid ones", ErrSyntax)
	case s.From < 0 || s.From >= minutesOfDay || s.To <= 0 || s.To > minutesOfDay:
		return fmt.Errorf("%w: from minute %d to %d of a day, which are 0 to 1439 and 1 to 1440", ErrSyntax, s.From, s.To)
	}
	return nil
}

// ErrSyntax: not a part of the week.
var ErrSyntax = errors.New("not a part of the week")

const minutesOfDay = 24 * 60

var names = [7]string{"sun", "mon", "tue", "wed", "thu", "fri", "sat"}

// Parse reads days and times such as "mon-fri 08:00-18:00", "sat,sun", "fri 20:00-06:00" or
// "22:00-06:00". Days left out are all, times left out the whole day.
func Parse(text string) (s Span, err error) {
	s = Span{Days: All, From: 0, To: minutesOfDay}
	fields := strings.Fields(strings.ToLower(text))
	if len(fields) == 0 || len(fields) > 2 {
		return Span{}, wrong(text)
	}
	if !strings.Contains(fields[0], ":") {
		if s.Days, err = parseDays(fields[0]); err != nil {
			return Span{}, wrong(text)
		}
		fields = fields[1:]
	}
	if len(fields) == 1 {
		if s.From, s.To, err = parseTimes(fields[0]); err != nil {
			return Span{}, wrong(text)
		}
	} else if len(fields) == 2 {
		return Span{}, wrong(text)
	}
	return s, nil
}

func wrong(text string) error {
	return fmt.Errorf("%w: %q (write it like mon-fri 20:00-08:00)", ErrSyntax, text)
}

func parseDays(text string) (set Days, err error) {
	for part := range strings.SplitSeq(text, ",") {
		first, last, isRange := strings.Cut(part, "-")
		if !isRange {
			last = first
		}
		a, b := slices.Index(names[:], first), slices.Index(names[:], last)
		if a < 0 || b < 0 {
			return 0, ErrSyntax
		}
		for day := a; ; day = (day + 1) % 7 {
			set |= 1 << day
			if day == b {
				break
			}
		}
	}
	return set, nil
}

func parseTimes(text string) (from, to int, err error) {
	first, last, ok := strings.Cut(text, "-")
	if !ok {
		return 0, 0, ErrSyntax
	}
	if from, err = parseTime(first); err != nil || from == minutesOfDay {
		return 0, 0, ErrSyntax
	}
	if to, err = parseTime(last); err != nil {
		return 0, 0, ErrSyntax
	}
	to = cmp.Or(to, minutesOfDay)
	return from, to, nil
}

func parseTime(text string) (int, error) {
	if text == "24:00" {
		return minutesOfDay, nil
	}
	t, err := time.Parse("15:04", text)
	return t.Hour()*60 + t.Minute(), err
}

// String formats s in the syntax of Parse.
func (s Span) String() string {
	var parts []string
	if s.Days != All {
		parts = append(parts, s.Days.String())
	}
	if s.From != 0 || s.To != minutesOfDay || s.Days == All {
		parts = append(parts, fmt.Sprintf("%02d:%02d-%02d:%02d", s.From/60, s.From%60, s.To/60, s.To%60))
	}
	return strings.Join(parts, " ")
}

// String writes the days in the order of the week, which begins on Monday, runs of three and
// more as a range.
func (d Days) String() string {
	var parts []string
	for i := 1; i <= 7; i++ {
		if !d.Has(time.Weekday(i % 7)) {
			continue
		}
		run := bits.TrailingZeros16(^(uint16(d&^1)|uint16(d&1)<<7)>>i) - 1
		if run < 2 {
			parts = append(parts, names[i%7])
			continue
		}
		parts = append(parts, names[i%7]+"-"+names[(i+run)%7])
		i += run
	}
	return strings.Join(parts, ",")
}

// MarshalText writes String.
func (s Span) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText accepts the syntax of Parse.
func (s *Span) UnmarshalText(text []byte) (err error) {
	*s, err = Parse(string(text))
	return err
}
