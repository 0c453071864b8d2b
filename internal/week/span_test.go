package week

import (
	"errors"
	"testing"
	"time"

	"pgregory.net/rapid"
)

func TestParse(t *testing.T) {
	for text, want := range map[string]string{
		"mon-fri 08:00-18:00": "mon-fri 08:00-18:00",
		"Sat,Sun":             "sat,sun",
		"sat-mon 00:00-24:00": "mon,sat,sun",
		"22:00-06:00":         "22:00-06:00",
		"mon-sun":             "00:00-24:00",
		"fri-tue 20:00-00:00": "mon,tue,fri-sun 20:00-24:00",
	} {
		s, err := Parse(text)
		if err != nil || s.String() != want {
			t.Errorf("%q: %q, %v; want %q", text, s, err, want)
		}
	}
	for _, bad := range []string{"", "someday", "mon 8-18", "mon-fri 08:00", "mon 24:00-08:00", "mon 08:00-18:00 x", "08:00-18:00 mon", "mon-", "mon 08:60-09:00"} {
		if _, err := Parse(bad); !errors.Is(err, ErrSyntax) {
			t.Errorf("%q: %v, want ErrSyntax", bad, err)
		}
	}
}

func drawSpan(t *rapid.T) Span {
	s := Span{Days: Days(rapid.IntRange(1, int(All)).Draw(t, "days")),
		From: rapid.IntRange(0, minutesOfDay-1).Draw(t, "from"), To: rapid.IntRange(1, minutesOfDay).Draw(t, "to")}
	if err := s.Validate(); err != nil {
		t.Fatal(err)
	}
	return s
}

func TestStringParsesBack(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := drawSpan(t)
		if back, err := Parse(s.String()); err != nil || back != s {
			t.Fatalf("%+v -> %q -> %+v, %v", s, s, back, err)
		}
	})
}

// At agrees with a list of all minutes of a week that the span holds, and what it
// foretells comes true.
func TestAtHoldsTheMinutesOfTheSpan(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := drawSpan(t)
		length := s.To - s.From
		if length <= 0 {
			length += minutesOfDay
		}
		var held [7 * minutesOfDay]bool
		for day := range 7 {
			for minute := 0; s.Days.Has(time.Weekday(day)) && minute < length; minute++ {
				held[(day*minutesOfDay+s.From+minute)%len(held)] = true
			}
		}
		for now := range held {
			holds, minutes := s.At(time.Weekday(now/minutesOfDay), now%minutesOfDay)
			if minutes < 1 || now%minutesOfDay+minutes > minutesOfDay {
				t.Fatalf("%v at minute %d of the week: for %d minutes", s, now, minutes)
			}
			for later := now; later < now+minutes; later++ {
				if held[later] != holds {
					t.Fatalf("%v at minute %d of the week: %v for %d minutes, and not at %d", s, now, holds, minutes, later)
				}
			}
		}
	})
}

func TestValidate(t *testing.T) {
	for _, bad := range []Span{{}, {To: 1}, {Days: All + 1, To: 1}, {Days: All, From: -1, To: 1}, {Days: All, From: 1440, To: 1}, {Days: All}, {Days: All, To: 1441}} {
		if err := bad.Validate(); !errors.Is(err, ErrSyntax) {
			t.Errorf("%+v: %v", bad, err)
		}
	}
}

func TestZone(t *testing.T) {
	for range 2 {
		for name, want := range map[string]string{"": "UTC", "UTC": "UTC", "Europe/Berlin": "Europe/Berlin"} {
			if zone, err := Zone(name); err != nil || zone.String() != want {
				t.Errorf("%q: %v, %v", name, zone, err)
			}
		}
		for _, bad := range []string{"Local", "Europe//Berlin", "Europe/./Berlin", "../passwd", "/etc/passwd", "Mars/Olympus"} {
			if _, err := Zone(bad); !errors.Is(err, ErrZone) {
				t.Errorf("%q: %v", bad, err)
			}
		}
	}
}
