package walk

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/chaos/scenario"
)

func TestTheFormerPrimaryReturnsAfterACutThatHidesThePromotion(t *testing.T) {
	step := func(kind scenario.Kind, at, length time.Duration) scenario.Step {
		return scenario.Step{At: at * time.Second, For: length * time.Second, Fault: scenario.Fault{Kind: kind}}
	}
	for cutAt, want := range map[time.Duration]time.Duration{0: 60, 40: 75, 55: 60} {
		steps := []scenario.Step{step(scenario.Promote, 45, 0), step(scenario.OldPrimary, 60, 0), step(scenario.Rejoin, 70, 0)}
		returnAfterCuts(steps, []scenario.Step{step(scenario.Cut, cutAt, 30)})
		if steps[1].At != want*time.Second || steps[2].At != steps[1].At+10*time.Second {
			t.Errorf("with a cut at %d s it returns at %v, and rejoins at %v", cutAt, steps[1].At, steps[2].At)
		}
	}
}
