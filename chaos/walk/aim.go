package walk

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/model"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/chaos/traffic"
)

// target is a planned step, at which a fault can be aimed.
type target struct {
	scenario.Aim
	at   time.Duration // from when on to wait for it
	node string        // of one of its episode's parties
}

func targetsOf(plan traffic.Plan) (all []target) {
	const early = time.Second // the times of steps are estimates
	endpoints := traffic.ByName(plan.Endpoints)
	for _, e := range plan.Episodes {
		times := traffic.StepTimes(e)
		for i, step := range e.Steps {
			for _, party := range (model.Episode{Steps: e.Steps[max(0, i-1) : i+1]}).Parties() {
				all = append(all, target{scenario.Aim{Verb: step.Verb}, (e.At + times[i] - early).Truncate(time.Second), endpoints[party].Node})
			}
		}
	}
	return all
}

// aim chooses a step of the next seconds for a third of the faults. Each verb has the same chance, however rare it is.
func (w *walker) aim(at time.Duration) (t target, is bool) {
	soon := slices.DeleteFunc(slices.Clone(w.targets), func(t target) bool {
		return t.at < at || t.at > at+4*time.Second || t.at > w.ends-scenario.AimTime
	})
	if len(soon) == 0 || w.random.IntN(3) > 0 {
		return t, false
	}
	var verbs []model.Verb
	for _, t := range soon {
		if !slices.Contains(verbs, t.Verb) {
			verbs = append(verbs, t.Verb)
		}
	}
	verb := one(w, verbs...)
	t = one(w, slices.DeleteFunc(soon, func(t target) bool { return t.Verb != verb })...)
	t.Delay = one[time.Duration](w, 0, 2, 5, 10, 20, 50, 100, 200) * time.Millisecond
	return t, true
}
