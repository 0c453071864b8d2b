package check

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

// Outcome is the result of a check or of a run. A greater one is worse.
type Outcome int

// The outcomes.
const (
	Passed Outcome = iota
	// Inconclusive means that there are violations, and that a saturated machine may have caused each of them. It is not a pass.
	Inconclusive
	Failed
)

// OutcomeOf returns the worst outcome of some verdicts.
func OutcomeOf(verdicts ...Verdict) Outcome {
	outcome := Passed
	for _, v := range verdicts {
		if len(v.Conclusive()) > 0 {
			return Failed
		}
		if len(v.Broken) > 0 {
			outcome = Inconclusive
		}
	}
	return outcome
}

// Conclusive returns the violations that the machine's load does not explain.
func (v Verdict) Conclusive() []Violation {
	return slices.DeleteFunc(slices.Clone(v.Broken), func(b Violation) bool { return b.Inconclusive })
}

// Saturated reports whether threads had to wait for a CPU during a sample. The run queue does not decide that, because it is only
// known for one moment, and the nodes' media ticks come in bursts.
func Saturated(s history.MachineSample) bool { return s.Idle < 0.1 || s.Steal > 0.1 }

const (
	// backlogTime is how long audio and messages may still be late after the machine was saturated.
	backlogTime = time.Second
	// timeoutTime is how long a node or a phone waits in vain before it gives up a call, a node or a site.
	timeoutTime = 10 * time.Second
)

// causedDuring returns the period in which a lack of CPU time could have caused a violation. aboutTiming is false for all checks that
// it does not name, such as those of money, privacy and ownership. They hold however slow the machine is.
func causedDuring(check string, v Violation) (period span, aboutTiming bool) {
	if v.untimed {
		return span{}, false
	}
	if v.unavailable { // its times are those at which the requests were sent
		return span{v.At, v.Until.Add(paying)}, true
	}
	switch check {
	case Silence, OneWay, Gaps, Audio, Video, Lamps, Calls, Office, Drops, Load:
		if v.Until.After(v.At) {
			return span{v.At.Add(-backlogTime), v.Until}, true
		}
		return span{v.At.Add(-timeoutTime), v.At}, true // a call was given up
	case Local, Home: // a site was given up; how long the local conference then lasts says nothing about the cause
		return span{v.At.Add(-timeoutTime), v.At}, true
	}
	return span{}, false
}

// inconclusive decides whether the machine may have caused a violation. It must have been saturated for a quarter of the period, so
// that a busy moment does not explain a long failure.
func inconclusive(check string, v Violation, saturated spans) bool {
	period, aboutTiming := causedDuring(check, v)
	return aboutTiming && 4*saturated.within(period) >= period.length()
}

// beforeStarving is the time before the fault "starve" that shows the machine's load without it.
const beforeStarving = 5 * time.Second

// saturation returns the periods in which the machine was saturated. A starved node catches up in bursts, and sheds its calls to
// others. That load must not excuse what the fault is there to find, so its time counts only if the machine was saturated already.
func saturation(samples []history.MachineSample, faults []fault) spans {
	var all []span
	for _, s := range samples {
		if Saturated(s) {
			all = append(all, span{s.From, s.To})
		}
	}
	saturated := newSpans(all, 0)
	for _, f := range faults { // in the order of their beginnings
		if f.Kind == "starve" && saturated.within(span{f.from.Add(-beforeStarving), f.from}) < beforeStarving*4/5 {
			saturated = saturated.without(spans{{f.from, f.to.Add(f.budget)}})
		}
	}
	return saturated
}
