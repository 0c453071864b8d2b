package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/conclave-voice/conclave/chaos/document"
)

// Day is the way of one outside call through the office, by the steps of [Actions].
type Day struct {
	Name string
	// Phones are the nodes at which the parties register, subscribe and dial.
	Phones map[Role]string
	// Steps are the earliest times of some steps, counted as those of faults. Other steps follow the one before.
	Steps map[Action]time.Duration
}

// Role is one of the four people of a day.
type Role string

const (
	Outsider     Role = "caller"
	Receptionist Role = "receptionist"
	Colleague    Role = "colleague"
	Owner        Role = "owner" // of the mailbox
)

// Roles are all of them.
var Roles = []Role{Outsider, Receptionist, Colleague, Owner}

// Action is a step of a day.
type Action string

const (
	Dial     Action = "dial"     // the caller dials, and the receptionist's phone rings
	Answer   Action = "answer"   // the two talk
	Hold     Action = "hold"     // the caller hears music
	Park     Action = "park"     // the receptionist transfers the caller to the slot
	Retrieve Action = "retrieve" // the colleague dials the slot, and talks to the caller
	Transfer Action = "transfer" // the owner's phone rings in vain; the caller hears the greeting, and speaks
	Leave    Action = "leave"    // the caller hangs up, which leaves the message
	Listen   Action = "listen"   // the owner hears the caller's message
	Finish   Action = "finish"   // the owner hangs up
)

// Actions are the steps of every day, in order.
var Actions = []Action{Dial, Answer, Hold, Park, Retrieve, Transfer, Leave, Listen, Finish}

// maxDays is the number of a customer's park slots.
const maxDays = 9

const (
	phonesExample = "phones: caller at a-1, receptionist at a-2, colleague at b-1, owner at b-1"
	stepsExample  = "steps: dial at 5s, retrieve at 30s"
)

func readOffice(r *document.Reader, n *yaml.Node, to *[]Day, lines map[string]*yaml.Node) {
	r.Pairs(n, "monday: with its phones in the line below", func(key, value *yaml.Node) {
		day := Day{Name: key.Value}
		lines["day "+day.Name] = key
		r.Keys(value, phonesExample, map[string]func(*yaml.Node){
			"phones": document.Scalar(r, &day.Phones, func(s string) (map[Role]string, error) {
				return readEachAt(s, Roles, phonesExample, document.Text)
			}),
			"steps": document.Scalar(r, &day.Steps, func(s string) (map[Action]time.Duration, error) {
				return readEachAt(s, Actions, stepsExample, duration)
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
		line("  %s:\n    phones: %s", d.Name, writeEachAt(d.Phones, Roles, func(node string) string { return node }))
		if len(d.Steps) > 0 {
			line("    steps: %s", writeEachAt(d.Steps, Actions, Duration))
		}
	}
}

func (s Scenario) checkDay(d Day) error {
	if !roomName.MatchString(d.Name) {
		return errors.New("a day's name is lower-case letters, such as monday")
	}
	for _, party := range Roles {
		if !slices.Contains(s.Nodes(), d.Phones[party]) {
			return fmt.Errorf("the %s needs one of the nodes %s, as in: %s", party, strings.Join(s.Nodes(), ", "), phonesExample)
		}
	}
	var last time.Duration
	for _, action := range Actions {
		if at, has := d.Steps[action]; has {
			if at <= last || at >= s.Lasts {
				return fmt.Errorf("%s at %s: the steps must be in the order %v, and before the end at %s",
					action, Duration(at), Actions, Duration(s.Lasts))
			}
			last = at
		}
	}
	return nil
}
