package script

import (
	"strings"
	"testing"
	"time"
)

func check(text string) error {
	s, err := Read(text, nil)
	if err != nil {
		return err
	}
	return s.Check()
}

func TestExamplesAreRight(t *testing.T) {
	if len(Examples()) != 4 {
		t.Errorf("there are %d", len(Examples()))
	}
	for name, text := range Examples() {
		if err := check(text); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestErrorsAreNamedWithTheirLine(t *testing.T) {
	const head = "variables: {zone: UTC}\nhooks:\n  /:\n    - "
	bomb := "hooks:\n  /:\n    - {verb: tag, data: {a0: &a0 [x, x, x, x, x, x, x, x, x]"
	for i := '1'; i <= '9'; i++ {
		bomb += ", a" + string(i) + ": &a" + string(i) + " [" + strings.Repeat("*a"+string(i-1)+", ", 9) + "]"
	}
	for text, want := range map[string]string{
		"":                                 "cannot be read",
		"hook: {}":                         "field hook not found",
		"hooks: {/a: []}":                  "no initial verbs",
		"hooks:\n\t/: []":                  "line 2",
		head + "hangup":                    "line 4: write a verb",
		head + "{verb: sing}":              `line 4: unknown verb "sing"`,
		head + "{verb: hangup, whe: 1}":    "hangup has no property whe",
		head + "{verb: say, text: '${a}'}": `"a" is neither a variable`,
		head + "{verb: redirect, actionHook: /next}":                               "there is no hook /next",
		head + "{verb: hangup, if: {time: Mon-Fri 9-17}}":                          "Mon-Fri 09:00-17:00",
		head + "{verb: hangup, if: {time: Mon 09:61-17:00}}":                       "Mon-Fri 09:00-17:00",
		"variables: {zone: Mars}\nhooks: {/: [{verb: hangup, if: {time: 12-25}}]}": `zone "Mars"`,
		bomb + "}}": "line 3",
	} {
		if err := check(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.70q: %v, want %q", text, err, want)
		}
	}
}

func TestCallerInputStaysText(t *testing.T) {
	s, err := Read("variables: {pin: '1234', word: Hi}\nhooks: {/: [{verb: say, text: '${word} ${caller_name}'}, {verb: hangup, if: {digits: [1, 2]}, unless: {from: ann}}]}", map[string]string{"word": "Hello"})
	if err != nil {
		t.Fatal(err)
	}
	for want, facts := range map[string]map[string]string{
		`[{"text":"Hello \"}, ${pin}","verb":"say"}]`:           {"caller_name": `"}, ${pin}`},
		`[{"text":"Hello Bob","verb":"say"},{"verb":"hangup"}]`: {"caller_name": "Bob", "digits": "2"},
		`[{"text":"Hello Ann","verb":"say"}]`:                   {"caller_name": "Ann", "digits": "2", "from": "ann"},
	} {
		if got, err := s.Answer(First, facts, time.Time{}); err != nil || string(got) != want {
			t.Errorf("%s, want %s: %v", got, want, err)
		}
	}
}

func TestTimes(t *testing.T) {
	for _, c := range []struct {
		times, at string // 2026-12-25 is a Friday
		want      bool
	}{
		{"Mon-Fri 09:00-17:00", "2026-12-25 09:00", true},
		{"Mon-Fri 09:00-17:00", "2026-12-25 17:00", false},
		{"Mon-Fri 09:00-17:00", "2026-12-26 10:00", false},
		{"MONDAY – friday  9:00 – 17:00, sat 10:00-13:00,", "2026-12-26 10:00", true},
		{"Fri 22:00-06:00", "2026-12-26 05:59", true},
		{"Fri 22:00-06:00", "2026-12-25 05:59", false},
		{"Sat-Mon 00:00-24:00", "2026-12-27 23:59", true},
		{"01-01, 12-25", "2031-12-25 00:00", true},
		{"2027-12-25", "2026-12-25 12:00", false},
		{"", "2026-12-25 12:00", false},
	} {
		now, _ := time.Parse("2006-01-02 15:04", c.at)
		if got, err := during(c.times, now); got != c.want || err != nil {
			t.Errorf("%q at %s: %v, %v", c.times, c.at, got, err)
		}
	}
}

func TestHoursAreThoseOfTheZone(t *testing.T) {
	s, err := Read(Examples()["attendant"], map[string]string{"zone": "Asia/Tokyo"})
	if err != nil {
		t.Fatal(err)
	}
	for hour, closed := range map[int]bool{1: false, 10: true} {
		if got, err := s.Answer(First, nil, time.Date(2027, 1, 4, hour, 0, 0, 0, time.UTC)); err != nil || strings.Contains(string(got), "/closed") != closed {
			t.Errorf("at %d UTC: %s, %v", hour, got, err)
		}
	}
}
