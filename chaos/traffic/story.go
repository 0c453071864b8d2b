package traffic

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/model"
)

// weights say how often a verb is chosen among the possible ones.
var weights = map[model.Verb]int{
	model.Dials: 14, model.Queues: 2, model.CallsMenu: 2, model.Joins: 2, model.Presses: 30,
	model.Answers: 12, model.PicksUp: 3, model.Declines: 1, model.Cancels: 1, model.LetsRing: 8, model.Listens: 10,
	model.Holds: 5, model.Resumes: 4, model.Transfers: 5, model.Connects: 30, model.Parks: 4, model.Retrieves: 20, model.HangsUp: 2,
	model.Blocks: 1, model.Unblocks: 10, model.Renames: 1, model.Moves: 16, model.Recalls: 20,
}

// closing are the verbs that lead to the end.
var closing = []model.Verb{model.HangsUp, model.Answers, model.Listens, model.Unblocks}

// story is a random episode in the making.
type story struct {
	random    *rand.Rand
	endpoints map[string]model.Endpoint
	cast      []string
	state     model.State
	steps     []model.Step
}

// randomSteps returns the steps of an episode with some of a cast, or none.
func randomSteps(endpoints map[string]model.Endpoint, cast []string, random *rand.Rand) []model.Step {
	s := &story{random: random, endpoints: endpoints, cast: cast, state: model.Begin(endpoints)}
	for length := 3 + random.IntN(7); len(s.steps) == 0 || !s.state.Done(); {
		verbs := model.Verbs
		if len(s.steps) >= length {
			verbs = closing
		}
		if !s.advance(verbs) {
			return nil
		}
	}
	return s.steps
}

// advance takes a random step with one of some verbs.
func (s *story) advance(verbs []model.Verb) bool {
	var lots []model.Verb
	for _, v := range verbs {
		weight := weights[v]
		switch {
		case s.state.Idle():
		case v == model.Joins:
			weight *= 8 // a room needs guests
		case v == model.Dials:
			weight *= 2 // an attended transfer needs a second call
		}
		lots = append(lots, slices.Repeat([]model.Verb{v}, weight)...)
	}
	for len(lots) > 0 {
		verb := one(s.random, lots...)
		if possible := s.possible(verb); len(possible) > 0 {
			step := one(s.random, possible...)
			step.After = s.pause()
			s.state, _ = s.state.Apply(step) // possible has tried it
			s.steps = append(s.steps, step)
			return true
		}
		lots = slices.DeleteFunc(lots, func(v model.Verb) bool { return v == verb })
	}
	return false
}

func (s *story) possible(verb model.Verb) (all []model.Step) {
	actors, targets := s.cast, []string{""}
	if verb.OfOperator() {
		actors = []string{model.Operator}
	}
	if verb.HasTarget() {
		targets = s.cast
	}
	for _, actor := range actors {
		for _, target := range targets {
			step := model.Step{Actor: actor, Verb: verb, Target: target}
			if !s.fits(step) {
				continue
			}
			if _, err := s.state.Apply(step); err == nil {
				all = append(all, step)
			}
		}
	}
	return all
}

// fits keeps the episode one story. It also gives queues, menus and rooms to few users, because each must be provisioned.
func (s *story) fits(step model.Step) bool {
	inCall := func(l model.Leg) bool { return l.Party == step.Actor && l.Phase != model.Ended }
	switch step.Verb {
	case model.Dials:
		return s.state.Idle() || slices.ContainsFunc(s.state.Legs, inCall)
	case model.Queues, model.CallsMenu:
		return s.state.Idle() && hasServices(step.Target)
	case model.Joins:
		return hasServices(step.Target) && (s.state.Idle() || step.Actor != step.Target)
	}
	return true
}

func hasServices(user string) bool { return user[len(user)-1]%3 == 1 }

// pause is short while a phone rings, so that no mailbox answers.
func (s *story) pause() time.Duration {
	waits := func(l model.Leg) bool { return l.Phase == model.Ringing }
	switch {
	case len(s.steps) == 0:
		return 0
	case s.state.Idle() || slices.ContainsFunc(s.state.Legs, waits):
		return model.Dwell + time.Duration(s.random.IntN(2))*500*time.Millisecond
	}
	return one(s.random, model.Dwell, model.Dwell, 2*time.Second, 3*time.Second, 4*time.Second, 7*time.Second, 12*time.Second)
}
