package chaoscommands

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/chaos/check"
	"github.com/conclave-voice/conclave/chaos/report"
	"github.com/conclave-voice/conclave/chaos/run"
	"github.com/conclave-voice/conclave/chaos/scenario"
)

func judgeCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "judge DIRECTORY...",
		Short: "Re-evaluate runs from their reports",
		Long: `Reads the observations of runs from their reports, checks them against the promises of this
version and of their scenarios (the files beside the reports, which may have been edited), and
rewrites the reports. Nothing is run.`,
		Example: "  conclave chaos judge chaos-report/home-cut",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, dirs []string) error {
			all := tally{}
			for _, dir := range dirs {
				result, err := judge(cmd, dir)
				if err != nil {
					return err
				}
				all.add(dir, result.verdicts)
			}
			return all.err("runs")
		},
	}
}

func judge(cmd *cobra.Command, dir string) (outcome, error) {
	s, err := scenario.Load(filepath.Join(dir, scenarioFile))
	if err != nil {
		return outcome{}, err
	}
	path := filepath.Join(dir, reportFile+".json")
	text, err := os.ReadFile(path)
	if err != nil {
		return outcome{}, fmt.Errorf("re-evaluate a run: %w", err)
	}
	var earlier report.Result
	if err := json.Unmarshal(text, &earlier); err != nil {
		return outcome{}, fmt.Errorf("read %s: %w", path, err)
	}
	fmt.Fprintf(cmd.OutOrStdout(), "\n%s: %s\n", earlier.Run.Scenario, s.Shows)
	return conclude(cmd.OutOrStdout(), dir, earlier.Run, run.Budgets(s))
}

// brokenOf are the names of the promises that were broken, without the inconclusive ones.
func brokenOf(verdicts []check.Verdict) (names []string) {
	for _, v := range verdicts {
		if check.OutcomeOf(v) == check.Failed {
			names = append(names, v.Name)
		}
	}
	return names
}
