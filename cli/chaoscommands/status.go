package chaoscommands

import (
	"fmt"
	"strings"

	"github.com/conclave-voice/conclave/chaos/check"
)

// inconclusiveError names the runs whose only violations may be due to the machine.
type inconclusiveError struct{ runs []string }

func (e inconclusiveError) Error() string {
	return "inconclusive: timing was violated, but only while the machine was saturated, in " + strings.Join(e.runs, ", ") +
		". Run again on an idle or faster machine, or with fewer callers"
}

// ExitStatus differs from that of other errors (1), and of a panic (2).
func (inconclusiveError) ExitStatus() int { return 3 }

// tally has the names of runs by their outcome.
type tally map[check.Outcome][]string

func (t tally) add(name string, verdicts []check.Verdict) {
	outcome := check.OutcomeOf(verdicts...)
	t[outcome] = append(t[outcome], name)
}

// err is nil only if all runs have passed. kind is what the names are, such as "scenarios".
func (t tally) err(kind string) error {
	failed, inconclusive := t[check.Failed], t[check.Inconclusive]
	switch {
	case len(failed) > 0:
		names := strings.Join(failed, ", ")
		if len(inconclusive) > 0 {
			names += "; inconclusive: " + strings.Join(inconclusive, ", ")
		}
		return fmt.Errorf("promises were broken in %d of %d %s: %s",
			len(failed), len(failed)+len(inconclusive)+len(t[check.Passed]), kind, names)
	case len(inconclusive) > 0:
		return inconclusiveError{inconclusive}
	}
	return nil
}
