package walk

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/check"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/model"
	"github.com/conclave-voice/conclave/chaos/scenario"
)

// aftermath is how long after its repair a fault may still be the cause of a violation.
const aftermath = 15 * time.Second

// Narrow guesses a short scenario from a violation in a run: the episode that it is about, or else the rooms, and the faults of that
// time. Faults that were aimed come at the time at which they did.
func Narrow(s scenario.Scenario, run history.Run, v check.Violation) scenario.Scenario {
	since := func(t time.Time) time.Duration { return t.Sub(run.Started).Round(time.Millisecond) }
	from, to := since(v.At), since(v.Until)
	s.Users = scenario.Users{}
	if v.Episode > 0 && !run.Users.Episodes[v.Episode-1].Certain {
		played := run.Users.Episodes[v.Episode-1]
		s.Users, s.Rooms, s.Payments, s.Playback = usersOf(played, run), nil, 0, 0
		from, to = since(played.Steps[0].From), since(played.Ended)
	}
	steps := s.Faults
	s.Faults = nil
	for _, f := range run.Faults {
		step := steps[f.ID-1]
		if since(f.From) > to || since(f.To)+aftermath < from || s.Rooms == nil && slices.ContainsFunc(step.On, isPartOfRoom) {
			continue
		}
		step.At, step.Aim = since(f.From), scenario.Aim{}
		s.Faults, from = append(s.Faults, step), min(from, step.At)
	}
	s.Faults = s.PossibleFaults()
	s.Lasts = max(to, last(s)).Round(time.Second) + calm
	return shifted(s, max(0, from-calm/2).Truncate(time.Second))
}

func isPartOfRoom(target string) bool {
	part, _ := scenario.PartOf(target)
	return part != ""
}

// usersOf is one episode with its endpoints.
func usersOf(played history.Episode, run history.Run) (u scenario.Users) {
	e := model.Episode{At: played.Steps[0].From.Sub(run.Started).Round(time.Millisecond), Patient: played.Patient, Steps: played.Episode.Steps}
	for _, party := range e.Parties() {
		u.Endpoints = append(u.Endpoints, run.Users.Endpoints[party])
	}
	u.Episodes = []model.Episode{e}
	return u
}
