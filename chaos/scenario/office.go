package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/conclave-voice/conclave/chaos/document"
	"github.com/conclave-voice/conclave/chaos/history"
)

// Day is the way of one outside call through the office, by the steps of [history.Actions].
type Day struct {
	Name string
	// Phones are the nodes at which the parties register, subscribe and dial.
	Phones map[history.Party]string
	// Steps are the earliest times of some steps, counted as those of faults. Other steps follow the one before.
	Steps map[history.Action]time.Duration
}

// mostDays is the number of a customer's park slots.
const mostDays = 9

const (
	phonesExample = "phones: caller at a-1, receptionist at a-2, colleague at b-1, owner at b-1"
	stepsExample  = "steps: dial at 5s, retrieve at 30s"
)

func readOffice(r *document.Reader, n *yaml.Node, to *[]Day, lines map[string]*yaml.Node) {
	r.Pairs(n, "monday: with its phones in the line below", func(key, value *yaml.Node) {
		day := Day{Name: key.Value}
		lines["day "+day.Name] = key
		r.Keys(value, phonesExample, map[string]func(*yaml.Node){
			"phones": document.Scalar(r, &day.Phones, func(s string) (map[history.Party]string, error) {
				return readEachAt(s, history.Parties, phonesExample, document.Text)
			}),
			"steps": document.Scalar(r, &day.Steps, func(s string) (map[history.Action]time.Duration, error) {
				return readEachAt(s, history.Actions, stepsExample, duration)
			}),
		})
		*to = append(*to, day)
	})
}

// readEachAt reads "NAME at VALUE, NAME at VALUE".
func readEachAt[K ~string, V any](s string, names []K, example string, parse func(string) (V, error)) (map[K]V, error) {
	all := map[K]V{}
	for phrase := range strings.SplitSeq(s, ",") {
		name, text, found := strings.Cut(strings.TrimSpace(phrase), " at ")
		if _, repeated := all[K(name)]; !found || repeated || !slices.Contains(names, K(name)) {
			return nil, fmt.Errorf("%q: name each of %v at most once, as in: %s", strings.TrimSpace(phrase), names, example)
		}
		value, err := parse(text)
		if err != nil {
			return nil, err
		}
		all[K(name)] = value
	}
	return all, nil
}

func writeEachAt[K ~string, V any](all map[K]V, names []K, format func(V) string) string {
	var phrases []string
	for _, name := range names {
		if value, has := all[name]; has {
			phrases = append(phrases, string(name)+" at "+format(value))
		}
	}
	return strings.Join(phrases, ", ")
}

func (s Scenario) writeOffice(line func(string, ...any)) {
	if len(s.Office) > 0 {
		line("office:")
	}
	for _, d := range s.Office {
		line("  %s:\n    phones: %s", d.Name, writeEachAt(d.Phones, history.Parties, func(node string) string { return node }))
		if len(d.Steps) > 0 {
			line("    steps: %s", writeEachAt(d.Steps, history.Actions, Duration))
		}
	}
}

func (s Scenario) checkDay(d Day) error {
	if !roomName.MatchString(d.Name) {
		return errors.New("a day's name is lower-case letters, such as monday")
	}
	for _, party := range history.Parties {
		if !slices.Contains(s.Nodes(), d.Phones[party]) {
			return fmt.Errorf("the %s needs one of the nodes %s, as in: %s", party, strings.Join(s.Nodes(), ", "), phonesExample)
		}
	}
	var last time.Duration
	for _, action := range history.Actions {
		if at, has := d.Steps[action]; has {
			if at <= last || at >= s.Lasts {
				return fmt.Errorf("%s at %s: the steps must be in the order %v, and before the end at %s",
					action, Duration(at), history.Actions, Duration(s.Lasts))
			}
			last = at
		}
	}
	return nil
}
