package check

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/model"
)

// day is the users' episodes, each beside the model's states.
type day struct {
	*world
	stories []*story
}

// story is an episode as it was played.
type story struct {
	history.Episode
	*world
	nth int // from 1 on
	// states has the one before each step, and the one after the last. That of a step that has failed may have come about or not.
	states []model.State
	// done counts the steps that have succeeded, so states[done] is the last one that is certain.
	done int
	// at has the sites of all parties and all their nodes, because any of them may have a part of a call.
	at scope
}

func (w *world) newDay() day {
	d := day{world: w}
	for i, e := range w.Users.Episodes {
		s := &story{Episode: e, world: w, nth: i + 1, done: len(e.Steps)}
		steps := e.Episode.Steps[:len(e.Steps)]
		var err error
		if s.states, err = model.Replay(w.Users.Endpoints, steps); err != nil || len(steps) == 0 {
			continue // the player has taken only steps that the model allows
		}
		if e.Steps[len(steps)-1].Failure != "" {
			s.done--
		}
		var used []string
		for _, party := range s.parties() {
			used = append(append(used, s.siteOfParty(party)), s.refugeOf(party)...)
		}
		for _, l := range s.Legs {
			used = append(used, s.sitesOf(l)...) // a mobile rings although no step names it
		}
		for _, site := range used {
			if !slices.Contains(s.at.sites, site) {
				s.at = s.at.and(scope{[]string{site}, w.nodes[site]})
			}
		}
		d.stories = append(d.stories, s)
	}
	return d
}

// parties are those of the steps that were taken.
func (s *story) parties() []string {
	return model.Episode{Steps: s.Episode.Episode.Steps[:len(s.Steps)]}.Parties()
}

func (w *world) siteOfParty(name string) string { return w.siteOf[w.Users.Endpoints[name].Node] }

// hostsOf returns the sites whose nodes have had a leg. A gateway is called from the caller's site, which need not be its own.
func (w *world) hostsOf(l history.Leg) (sites []string) {
	for _, node := range l.Nodes {
		if site, known := w.siteOf[node]; known && !slices.Contains(sites, site) {
			sites = append(sites, site)
		}
	}
	if len(sites) == 0 {
		return []string{w.siteOfParty(l.Party)}
	}
	return sites
}

// over is when its parties began to hang up, or had.
func (s *story) over() time.Time { return s.Episode.Ended }

// period is the time in which the state after the nth step, from 0 on, held.
func (s *story) period(n int) span {
	p := span{s.Steps[n].To, s.over()}
	if n+1 < len(s.Steps) {
		p.to = s.Steps[n+1].From
	} else if s.Loss != nil {
		p.to = s.Loss.At
	}
	return p
}

// party names a leg's endpoint with its kind and nodes.
func (s *story) party(leg int) string {
	l := s.Legs[leg]
	return fmt.Sprintf("%s (%s%s)", l.Party, cmp.Or(slices.Concat(l.Nodes, []string{s.Users.Endpoints[l.Party].Node})...),
		via(s.Users.Endpoints[l.Party].Via))
}

// violation describes the steps up to the nth, and then the problem.
func (s *story) violation(n int, during span, format string, args ...any) Violation {
	told := model.Episode{}
	for _, step := range s.Steps[:n+1] {
		step.After = model.Dwell
		told.Steps = append(told.Steps, step.Step)
	}
	name := cmp.Or(s.Name, fmt.Sprint("Episode ", s.nth))
	return Violation{At: during.from, Until: during.to, Episode: s.nth, What: name + ": " + told.Text() + ". " + fmt.Sprintf(format, args...)}
}
