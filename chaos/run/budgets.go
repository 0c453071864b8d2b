package run

import (
	"github.com/conclave-voice/conclave/chaos/check"
	"github.com/conclave-voice/conclave/chaos/scenario"
)

// Budgets returns a scenario's budgets. Unspecified ones have their defaults.
func Budgets(s scenario.Scenario) check.Budgets {
	b := check.Defaults()
	if s.Expect.Calm > 0 {
		b.Calm = s.Expect.Calm
	}
	for kind, gap := range s.Expect.After {
		b.After[string(kind)] = gap
	}
	if s.Expect.Stored > 0 {
		b.Stored = s.Expect.Stored
	}
	b.Lost = s.Expect.Lost
	return b
}
