package conference

import (
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// AllOrNothing returns one command for several, which a conference executes in order. If it refuses one, none takes effect. They must be
// commands that the roster decides alone: no chat, digits, parties, bans, captions or starts of recordings.
func AllOrNothing(id store.ConferenceID, commands ...Command) Command {
	k := Command{Verb: Batch, Commands: commands}
	if len(commands) == 1 {
		k = commands[0]
	}
	k.Conference = id
	return k
}

// Steps returns the commands of a batch, which have its conference and its sender, or else the command itself.
func (k Command) Steps() []Command {
	if k.Verb != Batch {
		return []Command{k}
	}
	steps := make([]Command, len(k.Commands))
	for i, step := range k.Commands {
		step.Conference, step.By, step.Application = k.Conference, k.By, k.Application
		steps[i] = step
	}
	return steps
}

func (k Command) decideSteps(r *roster.Roster, now time.Time) (all []roster.Event, err error) {
	for _, step := range k.Steps() {
		events, err := step.decide(r, now)
		all = append(all, events...)
		if err != nil {
			return all, err
		}
	}
	return all, nil
}
