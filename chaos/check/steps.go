package check

import (
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/model"
)

// steps: each one leads to the model's next state in time.
func (d day) steps() Verdict {
	v := Verdict{Name: Office, Says: "Users' calls ring, and are answered, held, transferred, parked and ended as the model says", Of: "steps"}
	for _, s := range d.stories {
		v.Checked += len(s.Steps)
		for n, step := range s.Steps {
			during := span{step.From, step.To}
			switch delay, budget := s.delay(step); {
			case s.dropped() && n == s.done, d.mayFail(s, step):
			case step.Failure != "":
				failure := s.violation(n, during, "That failed: %s", step.Failure)
				// A block or a refusal that fails lets somebody call who must not.
				failure.untimed = step.Forbidden || step.Verb == model.Blocks || s.states[n+1].Act.Refused != 0
				v.Broken = append(v.Broken, failure)
			case delay > budget:
				v.Broken = append(v.Broken, s.violation(n, during, "That took %s beside ringing and prompts; %s are promised.", took(delay), took(budget)))
			}
		}
		switch last := len(s.Steps) - 1; {
		case s.Loss != nil && !s.dropped() && s.done > last && !d.mayFail(s, history.Step{From: s.Loss.At.Add(-s.budgets.Enter)}):
			v.Broken = append(v.Broken, s.violation(last, span{s.Loss.At, s.Loss.At}, "The call of %s ended before an answer: %s",
				s.party(s.Loss.Leg), s.Loss.Reason))
		case s.Certain && s.Loss == nil && s.done > last && !s.Complete():
			v.Broken = append(v.Broken, s.violation(last, span{s.over(), s.over()}, "The next step was never taken."))
		}
	}
	return v
}

// delay is how long a step has waited for the system, and how long it may.
func (s *story) delay(step history.Step) (delay, budget time.Duration) {
	during := span{step.From, step.To}
	budget = s.budgets.Enter
	if s.withoutDatabase(during) {
		budget += s.budgets.Unsure
	}
	for _, f := range s.faults {
		if s.noticed(f) && f.touches(s.at) {
			budget += max(0, cross(span{f.from, f.from.Add(f.budget)}, during).length())
		}
	}
	return during.length() - step.Waits - s.stalls.within(during), budget
}

// mayFail looks at the time that a step should have taken, because a fault that begins during its timeout explains nothing.
func (d day) mayFail(s *story, step history.Step) bool {
	during := span{step.From, step.From.Add(step.Waits + d.budgets.Enter)}
	if !step.To.IsZero() {
		during.to = earlier(during.to, step.To)
	}
	hindered := s.hindered
	lost := step.Verb == "" || step.Verb == model.Answers && step.Failure != ""
	if lost && s.ringsForItsCaller() || step.Verb == model.HangsUp && strings.Contains(step.Failure, "should be "+string(model.Ended)) {
		hindered = s.hinderedForLong
	}
	switch {
	case s.Certain, s.lostResponseInCut(step):
		return false
	case hindered(during), step.Failure == history.LeftToMerge:
		return true
	case step.Verb.Configures():
		return d.withoutDatabase(during)
	}
	return d.withoutDatabase(during) && d.hasStaleRows(s, during.from)
}

// lostResponseInCut reports whether a user has answered or declined in a short partition, with no other fault, and the caller was not told
// after the repair, as the manual promises. Parties that give up before then prove nothing.
func (s *story) lostResponseInCut(step history.Step) bool {
	responds := step.Verb == model.Answers || step.Verb == model.Declines
	if !responds || step.Failure == "" || !s.ringsForItsCaller() || !s.Users.Endpoints[step.Actor].IsUser() {
		return false
	}
	i := slices.IndexFunc(s.faults, func(f fault) bool {
		return f.Kind == "cut" && f.length() <= shortFault && f.betweenAny(s.at.sites...) && (spans{f.span}).has(step.From)
	})
	if i < 0 || s.hinderedBy(slices.Delete(slices.Clone(s.faults), i, i+1), span{s.Steps[0].From, step.To}) {
		return false
	}
	callee := s.Legs[s.states[2].Act.Leg]
	switch {
	case callee.Acknowledged.IsZero():
		return false
	case s.Loss != nil: // an answer that has crossed a CANCEL gets its BYE at once
		return !callee.Answered.IsZero() && s.Loss.At.Sub(callee.Acknowledged) > time.Second
	}
	return step.To.After(s.faults[i].to.Add(s.budgets.Stale))
}

// ringsForItsCaller reports whether the last complete step has dialled the story's only call, and nobody has answered.
func (s *story) ringsForItsCaller() bool {
	return s.done == 1 && s.Steps[0].Verb == model.Dials && s.states[1].Act.Refused == 0
}

// hasStaleRows reports whether the operator changed a party as the database became unavailable, so that a replica may lack the change.
func (d day) hasStaleRows(s *story, at time.Time) bool {
	for _, other := range d.stories {
		for _, step := range other.Steps {
			changed := span{step.From, later(step.To, other.Restored).Add(d.budgets.Enter)}
			if step.Verb.Configures() && step.From.Before(at) && slices.Contains(s.parties(), step.Target) && d.withoutDatabase(changed) {
				return true
			}
		}
	}
	return false
}

// dropped reports whether an answered call was lost, and no call that rang. A phone hangs up by itself when its transfer is complete.
// If a mailbox has answered that too early, a step has failed.
func (s *story) dropped() bool {
	if s.Loss == nil || s.Loss.Reason == "hung up" {
		return false
	}
	state := s.states[s.done]
	if s.done < len(s.Steps) && s.Steps[s.done].Verb == model.Presses { // a menu hangs up when it cannot call its owner
		state = s.states[s.done+1]
	}
	return !state.Rings(state.Legs[s.Loss.Leg].Call)
}

// callOf returns the live legs of a leg's call.
func callOf(state model.State, leg int) (legs []int) {
	for i, l := range state.Legs {
		if l.Phase != model.Ended && l.Call == state.Legs[leg].Call {
			legs = append(legs, i)
		}
	}
	return legs
}

// drops: a call ends only where the table says so.
func (d day) drops() Verdict {
	v := Verdict{Name: Drops, Says: "A user's call ends only where the manual's failover table says so", Of: "answered legs"}
	for _, s := range d.stories {
		for _, l := range s.Legs {
			if !l.Answered.IsZero() {
				v.Checked++
			}
		}
		if !s.dropped() || d.mayDrop(s) {
			continue
		}
		problem := "The call of %s was dropped: %s."
		if s.Loss.Silent {
			problem = "The call of %s lost its audio for good: %s."
		}
		v.Broken = append(v.Broken, s.violation(len(s.Steps)-1, span{s.Loss.At, s.Loss.At}, problem, s.party(s.Loss.Leg), s.Loss.Reason))
	}
	return v
}

func (d day) mayDrop(s *story) bool {
	state := s.states[s.done]
	legs := callOf(state, s.Loss.Leg)
	if s.Loss.Silent && state.Room(s.Loss.Leg) != "" { // the one who is not heard may be the cause
		must, _ := state.Hears(s.Loss.Leg)
		for _, other := range must {
			legs = append(legs, int(other))
		}
	}
	e := s.exposure(legs...)
	stillInterrupted := e.interrupted.within(span{s.Loss.At.Add(-d.budgets.Partly), s.Loss.At}) > 0
	return e.mayEnd(s.Loss.At) || s.Loss.Silent && stillInterrupted
}

// setsUp reports whether a step begins or completes a call.
func setsUp(v model.Verb) bool {
	return !v.OfOperator() && !slices.Contains([]model.Verb{model.HangsUp, model.Holds, model.Resumes, model.Cancels, model.Declines}, v)
}
