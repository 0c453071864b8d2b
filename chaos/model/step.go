package model

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Verb is a party's action in a step.
type Verb string

// The verbs of endpoints.
const (
	Dials     Verb = "dials"
	Answers   Verb = "answers"
	Accepts   Verb = "accepts" // by its key, at a mobile that has answered
	Declines  Verb = "declines"
	Cancels   Verb = "cancels"
	LetsRing  Verb = "lets it ring" // until the mailbox answers
	Holds     Verb = "holds"
	Resumes   Verb = "resumes"
	Transfers Verb = "transfers to"
	Connects  Verb = "connects" // its held call with its other one: an attended transfer
	Parks     Verb = "parks"
	Retrieves Verb = "retrieves"
	PicksUp   Verb = "picks up"
	Queues    Verb = "queues for"
	CallsMenu Verb = "calls the menu of" // an application that rings its owner after a key
	Presses   Verb = "presses a key"
	Joins     Verb = "joins the room of"
	Listens   Verb = "plays the message"
	HangsUp   Verb = "hangs up"

	TogglesDND   Verb = "toggles do not disturb"
	TogglesNight Verb = "toggles the night key"
	CallsOffice  Verb = "calls the office of" // opening hours that ring their owner, unless its night key is on
	CallsBack    Verb = "calls back"          // at the number that an emergency call has shown

	// Calls dials a number that answers by itself. Nothing more is known of that call.
	Calls Verb = "calls"
)

// Operator is the actor of the other verbs.
const Operator = "operator"

// The verbs of the operator.
const (
	Blocks   Verb = "blocks"
	Unblocks Verb = "unblocks"
	Renames  Verb = "renames"
	Moves    Verb = "moves" // a guest to a breakout room
	Recalls  Verb = "recalls"
)

// Verbs are those that a scenario may have.
var Verbs = []Verb{Dials, Answers, Accepts, Declines, Cancels, LetsRing, Holds, Resumes, Transfers, Connects, Parks, Retrieves, PicksUp, Queues,
	CallsMenu, Presses, Joins, Listens, HangsUp, TogglesDND, TogglesNight, CallsOffice, CallsBack, Blocks, Unblocks, Renames, Moves, Recalls}

// HasTarget reports whether a party follows the verb.
func (v Verb) HasTarget() bool {
	return slices.Contains([]Verb{Dials, Transfers, PicksUp, Queues, CallsMenu, Joins, Calls, CallsOffice, CallsBack,
		Blocks, Unblocks, Renames, Moves}, v)
}

// Toggles reports whether the verb dials the code of a key.
func (v Verb) Toggles() bool { return v == TogglesDND || v == TogglesNight }

// OfOperator reports whether the verb is a command, and no act at a phone.
func (v Verb) OfOperator() bool { return v.Configures() || v == Moves || v == Recalls }

// Configures reports whether the verb changes rows of the database.
func (v Verb) Configures() bool { return v == Blocks || v == Unblocks || v == Renames }

// Step is one act.
type Step struct {
	Actor  string `json:"actor"`
	Verb   Verb   `json:"verb"`
	Target string `json:"target,omitempty"`
	// After is the pause before it. It also waits until the time At of the run.
	After time.Duration `json:"after,omitempty"`
	At    time.Duration `json:"at,omitempty"`
}

// Dwell is the usual pause. It is longer than lamps may take, so that each state is judged.
const Dwell = 1500 * time.Millisecond

func (s Step) String() string {
	return strings.TrimSpace(s.Actor + " " + string(s.Verb) + " " + s.Target)
}

// Episode is a story of some endpoints, from when all are idle until they are so again.
type Episode struct {
	Name  string        `json:"name,omitempty"`
	At    time.Duration `json:"at"`
	Steps []Step        `json:"plan"`
	// Patient parties sit an audio gap out before their next step, unless a menu or a mailbox would not wait.
	Patient bool `json:"patient,omitempty"`
	// Certain is set if the scenario's faults keep clear of its steps, so that none may fail.
	Certain bool `json:"certain,omitempty"`
}

// Parties are the names of its endpoints.
func (e Episode) Parties() (names []string) {
	for _, s := range e.Steps {
		for _, name := range []string{s.Actor, s.Target} {
			if name != "" && name != Operator && !(s.Verb == Calls && name == s.Target) && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

// StepsExample shows the text of steps.
const StepsExample = "out1 dials ann, ann answers, 10s, ann parks, bob retrieves, out1 hangs up"

// Text is its steps, as [ParseSteps] reads them.
func (e Episode) Text() string {
	var phrases []string
	for i, s := range e.Steps {
		if i > 0 && s.After != Dwell {
			phrases = append(phrases, s.After.String())
		}
		phrases = append(phrases, s.String())
	}
	return strings.Join(phrases, ", ")
}

// ParseSteps reads a text like [StepsExample]. A time between two steps replaces the usual pause.
func ParseSteps(text string) (steps []Step, err error) {
	var pause time.Duration
	for phrase := range strings.SplitSeq(text, ",") {
		phrase = strings.Join(strings.Fields(phrase), " ")
		if d, err := time.ParseDuration(phrase); err == nil && d >= 0 && len(steps) > 0 {
			pause = d
			continue
		}
		s, known := parseStep(phrase)
		if !known {
			return nil, fmt.Errorf("%q: write a party and one of the verbs %q, as in: %s", phrase, Verbs, StepsExample)
		}
		s.After, pause = pause, Dwell
		steps = append(steps, s)
	}
	return steps, nil
}

func parseStep(phrase string) (s Step, known bool) {
	actor, rest, _ := strings.Cut(phrase, " ")
	for _, v := range Verbs {
		target, has := strings.CutPrefix(rest, string(v)+" ")
		switch {
		case v.HasTarget() && has && !strings.Contains(target, " "):
			return Step{Actor: actor, Verb: v, Target: target}, true
		case !v.HasTarget() && rest == string(v):
			return Step{Actor: actor, Verb: v}, true
		}
	}
	return s, false
}
