package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/chaos/model"
)

// String returns the step in scenario syntax: "at 10s for 20s: cut a b".
func (s Step) String() string { return s.when() + ": " + s.Fault.String() }

func (s Step) when() string {
	text := "at " + Duration(s.At)
	if s.For > 0 {
		text += " for " + Duration(s.For)
	}
	if s.Aim.Verb != "" {
		text += fmt.Sprintf(", %s%s%s", Duration(s.Aim.Delay), afterSomebody, s.Aim.Verb)
	}
	return text
}

const afterSomebody = " after somebody "

// parseAim reads "20ms after somebody answers".
func parseAim(text string) (Aim, error) {
	delay, verb, _ := strings.Cut(strings.TrimSpace(text), afterSomebody)
	d, err := time.ParseDuration(delay)
	if err != nil || d < 0 || !slices.Contains(model.Verbs, model.Verb(verb)) {
		return Aim{}, fmt.Errorf("%q: write \"somebody\" and one of the verbs %q, as in: at 10s for 5s, 20ms after somebody answers: kill a-1",
			strings.TrimSpace(text), model.Verbs)
	}
	return Aim{model.Verb(verb), d}, nil
}

// Lasts reports whether the fault persists until repaired. Others end by themselves.
func (f Fault) Lasts() bool { return f.Kind.entry().Lasts }

// parseWhen reads "at 10s for 20s", and an aim behind a comma.
func parseWhen(text string) (s Step, err error) {
	text, aim, aimed := strings.Cut(text, ",")
	if aimed {
		if s.Aim, err = parseAim(aim); err != nil {
			return s, err
		}
	}
	words := strings.Fields(text)
	wrong := errors.New("write when it begins and for how long, as in: at 10s for 20s: cut a b")
	if len(words) != 2 && len(words) != 4 || words[0] != "at" {
		return s, wrong
	}
	if s.At, err = time.ParseDuration(words[1]); err != nil || s.At < 0 {
		return s, wrong
	}
	if len(words) == 2 {
		return s, nil
	}
	if s.For, err = time.ParseDuration(words[3]); err != nil || s.For <= 0 || words[2] != "for" {
		return s, wrong
	}
	return s, nil
}

// Duration formats d without zero units: 2m, not 2m0s.
func Duration(d time.Duration) string {
	text := d.String()
	if strings.HasSuffix(text, "m0s") {
		text = strings.TrimSuffix(text, "0s")
	}
	if strings.HasSuffix(text, "h0m") {
		text = strings.TrimSuffix(text, "0m")
	}
	return text
}
