package dialogue

import (
	"time"

	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// Destination is the IVR that collects a number to call.
type Destination struct {
	// Question asks for the number. The default is prompt.EnterNumber.
	Question []prompt.ID
	// Default is the result if only # is pressed. Without one, that key is ignored.
	Default string

	digits   []byte
	asked    int
	deadline time.Time
	over     bool
}

const (
	// destinations is the number of attempts.
	destinations = 3
	// firstKeyTime is the first-digit timeout after the prompt, and nextKeyTime the inter-digit timeout.
	firstKeyTime, nextKeyTime = 15 * time.Second, 10 * time.Second
	// maxNumberLength exceeds any number with its dialling prefixes.
	maxNumberLength = 24
)

// Begin asks for the number.
func (d *Destination) Begin(now time.Time) []Effect { return d.ask(now) }

// ask plays the question, after the given words.
func (d *Destination) ask(now time.Time, words ...prompt.ID) []Effect {
	words = append(words, d.Question...)
	if d.Question == nil {
		words = append(words, prompt.EnterNumber)
	}
	d.asked++
	d.digits, d.deadline = nil, now.Add(maxPromptTime)
	return []Effect{{Kind: Play, Prompts: words}}
}

// Refused announces why the number is not called, and asks for another.
func (d *Destination) Refused(now time.Time, why prompt.ID) []Effect {
	if d.asked >= destinations {
		return d.end(store.CauseRefused, why)
	}
	return d.ask(now, why)
}

// Deadline is when Tick has something to do; zero for never.
func (d *Destination) Deadline() time.Time { return d.deadline }

// Played: the words have been heard.
func (d *Destination) Played(now time.Time) []Effect {
	if !d.over && len(d.digits) == 0 {
		d.deadline = now.Add(firstKeyTime)
	}
	return nil
}

// Digit handles a DTMF digit. # ends the number, and * restarts it.
func (d *Destination) Digit(now time.Time, digit byte) []Effect {
	if d.over {
		return nil
	}
	first := len(d.digits) == 0
	d.deadline = now.Add(nextKeyTime)
	switch {
	case digit == '*':
		d.digits = nil
	case digit != '#':
		d.digits = append(d.digits[:min(len(d.digits), maxNumberLength)], digit)
	case first && d.Default == "":
		return nil
	case first:
		d.deadline = time.Time{}
		return []Effect{{Kind: StopSounds}, {Kind: Dial, Code: d.Default}}
	default:
		d.deadline = time.Time{}
		return []Effect{{Kind: Dial, Code: string(d.digits)}}
	}
	if first {
		return []Effect{{Kind: StopSounds}}
	}
	return nil
}

// Named does not happen: nobody is asked for a name.
func (d *Destination) Named() []Effect { return nil }

// Tick: time passes.
func (d *Destination) Tick(now time.Time) []Effect {
	switch {
	case d.over || d.deadline.IsZero() || now.Before(d.deadline):
		return nil
	case d.asked < destinations:
		return d.Begin(now)
	}
	return d.end(store.CauseNoInput, prompt.Goodbye)
}

func (d *Destination) end(cause store.ReleaseCause, words ...prompt.ID) []Effect {
	d.over, d.deadline = true, time.Time{}
	return []Effect{{Kind: StopSounds}, {Kind: Release, Prompts: words, Cause: cause}}
}
