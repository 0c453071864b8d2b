package chaoscommands

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"text/tabwriter"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/chaos/check"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/report"
	"github.com/conclave-voice/conclave/chaos/run"
	"github.com/conclave-voice/conclave/chaos/scenario"
)

// runAll runs scenarios one after the other. It returns an error unless all pass.
func (f *runFlags) runAll(cmd *cobra.Command, chosen []scenario.Scenario) error {
	all := tally{}
	for _, s := range chosen {
		result, err := f.runOne(cmd, s)
		if err != nil {
			return fmt.Errorf("scenario %s: %w", s.Name, err)
		}
		all.add(s.Name, result.verdicts)
	}
	if err := all.err("scenarios"); err != nil {
		return fmt.Errorf("%w; see %s", err, f.report)
	}
	return nil
}

// outcome is a run, and its verdicts.
type outcome struct {
	run      history.Run
	verdicts []check.Verdict
}

// runOne runs a scenario in a lab of its own, and writes and prints its outcome.
func (f *runFlags) runOne(cmd *cobra.Command, s scenario.Scenario) (outcome, error) {
	out := cmd.OutOrStdout()
	fmt.Fprintf(out, "\n%s: %s\n", s.Name, s.Shows)
	dir, err := f.directory(s)
	if err != nil {
		return outcome{}, err
	}
	seen, budgets, err := f.observe(cmd, s, dir, out)
	if err != nil {
		return outcome{}, err
	}
	return conclude(out, dir, seen, budgets)
}

// observe runs a scenario, and prints its progress to out. The budgets name the sites as the history does.
func (f *runFlags) observe(cmd *cobra.Command, s scenario.Scenario, dir string, out io.Writer) (history.Run, check.Budgets, error) {
	log := hclog.New(&hclog.LoggerOptions{Name: "chaos", Level: hclog.Warn, Output: cmd.ErrOrStderr(), TimeFn: func() time.Time { return time.Now().UTC() }})
	if f.inventory != "" && s.NeedsLab() {
		fmt.Fprintln(out, "Its endpoint kinds and service addresses need a lab, so all callers use plain UDP.")
	}
	start, s, err := f.system(s, dir, log)
	if err != nil {
		return history.Run{}, check.Budgets{}, err
	}
	began := time.Now()
	seen, err := run.Run(cmd.Context(), s, run.Options{Seed: f.seed, Log: log, Start: start,
		Say: func(format string, args ...any) {
			fmt.Fprintf(out, "%6.1fs  %s\n", time.Since(began).Seconds(), fmt.Sprintf(format, args...))
		}})
	if cmd.Context().Err() != nil {
		err = errInterrupted
	}
	if err := errors.Join(err, tidy(dir)); err != nil {
		return history.Run{}, check.Budgets{}, err
	}
	seen.Program = f.program
	return seen, run.Budgets(s), nil
}

// errInterrupted is no context.Canceled, for which the program's exit code is 0.
var errInterrupted = errors.New("the run was interrupted, and has no report")

// conclude judges a run, writes its report, and prints its verdicts.
func conclude(out io.Writer, dir string, seen history.Run, budgets check.Budgets) (outcome, error) {
	verdicts := check.All(seen, budgets)
	if err := write(dir, seen, verdicts, budgets); err != nil {
		return outcome{}, err
	}
	fmt.Fprintf(out, "\n%s\n%s\n\n", check.Total(seen, budgets), report.Machine(seen))
	if err := printVerdicts(out, dir, verdicts); err != nil {
		return outcome{}, err
	}
	return outcome{seen, verdicts}, nil
}

// The files of a report, the second without its extension.
const (
	scenarioFile = "scenario.yaml"
	reportFile   = "report"
)

// directory makes that of a scenario's report anew, with the scenario in it.
func (f *runFlags) directory(s scenario.Scenario) (string, error) {
	dir, err := filepath.Abs(filepath.Join(f.report, s.Name))
	if err != nil {
		return "", fmt.Errorf("--report: %w", err)
	}
	file := filepath.Join(dir, scenarioFile)
	if found, err := os.ReadDir(dir); err == nil && len(found) > 0 {
		if _, err := os.Stat(file); err != nil {
			return "", fmt.Errorf("--report: %s has files that are not part of a report, and they would be removed: name another directory", dir)
		}
		if err := os.RemoveAll(dir); err != nil {
			return "", fmt.Errorf("remove the report of an earlier run: %w", err)
		}
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", fmt.Errorf("create the report directory: %w; name another with --report", err)
	}
	return dir, writeScenario(file, s)
}

func writeScenario(path string, s scenario.Scenario) error {
	if err := os.WriteFile(path, []byte(s.String()), 0o644); err != nil {
		return fmt.Errorf("save the scenario: %w", err)
	}
	return nil
}

// tidy removes what the nodes had on their disks, and leaves their logs.
func tidy(dir string) error {
	found, err := os.ReadDir(dir)
	if err != nil {
		return fmt.Errorf("clean up: %w", err)
	}
	for _, entry := range found {
		if !entry.IsDir() {
			continue
		}
		if err := os.RemoveAll(filepath.Join(dir, entry.Name())); err != nil {
			return fmt.Errorf("clean up: %w", err)
		}
	}
	return nil
}

// write writes the report for people and for programs.
func write(dir string, seen history.Run, verdicts []check.Verdict, budgets check.Budgets) error {
	as := func(extension string, to func(io.Writer, history.Run, []check.Verdict, check.Budgets) error) error {
		f, err := os.Create(filepath.Join(dir, reportFile+extension))
		if err != nil {
			return fmt.Errorf("write the report: %w", err)
		}
		return errors.Join(to(f, seen, verdicts, budgets), f.Close())
	}
	return errors.Join(as(".json", report.JSON), as(".html", report.HTML))
}

// mostPrinted is how many violations of a promise are printed; the report has all.
const mostPrinted = 5

func printVerdicts(out io.Writer, dir string, verdicts []check.Verdict) error {
	t := tabwriter.NewWriter(out, 0, 8, 3, ' ', 0)
	for _, v := range verdicts {
		verdict := "kept"
		switch broken := len(v.Conclusive()); {
		case broken == 1:
			verdict = "BROKEN once"
		case broken > 1:
			verdict = fmt.Sprintf("BROKEN %d times", broken)
		case len(v.Broken) > 0:
			verdict = "INCONCLUSIVE"
		case v.Checked == 0:
			verdict = "nothing to check"
		}
		fmt.Fprintf(t, "%s\t%s\t%d %s\n", verdict, v.Says, v.Checked, v.Of)
	}
	if err := t.Flush(); err != nil {
		return err
	}
	for _, v := range verdicts {
		inconclusive := slices.DeleteFunc(slices.Clone(v.Broken), func(b check.Violation) bool { return !b.Inconclusive })
		for i, b := range append(v.Conclusive(), inconclusive...) {
			if i == mostPrinted {
				fmt.Fprintf(out, "  ... and %d more\n", len(v.Broken)-i)
				break
			}
			fmt.Fprintf(out, "  %s  %s\n", b.At.Format("15:04:05.0"), v.Describe(b))
		}
	}
	_, err := fmt.Fprintf(out, "The report: %s\n", filepath.Join(dir, reportFile+".html"))
	return err
}
