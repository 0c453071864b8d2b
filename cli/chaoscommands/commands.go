package chaoscommands

import (
	"errors"
	"fmt"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/chaos/scenarios"
)

// Command is `conclave chaos`.
func Command() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "chaos",
		Short: "Inject faults into a multi-site cluster under load, and check its guarantees",
		Long: `Runs a multi-site cluster on this machine as conclave lab does, puts callers into its rooms,
and injects faults into links, nodes and the database while they talk. Each caller sends a unique
audio signature and records whom it hears, so every audio gap, one-way call or voice in the wrong
room is detected, with its duration. The callers' observations are compared with the promised
bounds, with the charged records, and with the state that is left at the end. Users of several
customers also call, hold, transfer, park and queue; a model says whom they should hear, which
lamps should be lit, and who should pay.

It needs root, TUN devices, iproute2 and PostgreSQL (Debian's package postgresql), and an
otherwise idle machine, because it measures audio timing.`,
		Example: `  conclave chaos list
  conclave chaos run focus-killed home-cut
  conclave chaos run ./mine.yaml --report /tmp/chaos
  conclave chaos random --seed 7 --minutes 5`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(runCommand(), listCommand(), randomCommand(), judgeCommand())
	return cmd
}

// runFlags are the common flags of commands that run scenarios.
type runFlags struct {
	report, logLevel, inventory, program string
	seed                                 uint64
}

func (f *runFlags) add(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.SortFlags = false
	flags.StringVar(&f.report, "report", "chaos-report", "`DIRECTORY` for reports and logs, with a subdirectory for each scenario")
	flags.Uint64Var(&f.seed, "seed", 1, "random seed: the same `NUMBER` gives the same run")
	flags.StringVar(&f.inventory, "inventory", "", "`FILE` that describes a running cluster; empty: a lab is created for each scenario")
	flags.StringVar(&f.program, "program", "", "`FILE` of another conclave build for the nodes to run; empty: this one")
	flags.StringVar(&f.logLevel, "log-level", "info", "`LEVEL` of a lab's logs: trace, debug, info, warn or error")
}

func runCommand() *cobra.Command {
	var f runFlags
	cmd := &cobra.Command{
		Use:   "run SCENARIO...",
		Short: "Run scenarios, one after the other",
		Long: `Runs built-in scenarios by name, or your own by file path. The exit code is 0 only if all
promises were kept. It is 3 (inconclusive) if only timing was violated, and only while the machine
was saturated. Ctrl-C ends the run and cleans up.

With --inventory, faults are injected into an existing cluster that nobody else uses:
docs/contributor/chaos.md explains how to describe it. The scenario's first site then maps to the
inventory's first site, and so on.`,
		Example: `  conclave chaos run focus-killed
  conclave chaos run all
  conclave chaos run home-cut --inventory test-cluster.yaml
  conclave chaos run ./mine.yaml --report /tmp/chaos`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				return errors.New("name the scenarios to run, or write all: conclave chaos list lists them")
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			chosen, err := choose(args)
			if err != nil {
				return err
			}
			return f.runAll(cmd, chosen)
		},
	}
	f.add(cmd)
	return cmd
}

// choose finds scenarios by their names or files.
func choose(names []string) (chosen []scenario.Scenario, err error) {
	if len(names) == 1 && names[0] == "all" {
		return scenarios.All()
	}
	for _, name := range names {
		s, err := scenarios.Find(name)
		if err != nil {
			return nil, err
		}
		chosen = append(chosen, s)
	}
	return chosen, nil
}

func listCommand() *cobra.Command {
	faults := false
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List the scenarios, or the available faults",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			t := tabwriter.NewWriter(cmd.OutOrStdout(), 0, 8, 3, ' ', 0)
			if faults {
				fmt.Fprintln(t, "FAULT\tWRITTEN LIKE THIS\tWHAT HAPPENS")
				for _, e := range scenario.Menu() {
					fmt.Fprintf(t, "%s\t%s\t%s\n", e.Kind, e.Write, e.Says)
				}
				return t.Flush()
			}
			all, err := scenarios.All()
			if err != nil {
				return err
			}
			fmt.Fprintln(t, "SCENARIO\tLASTS\tNODES\tSHOWS")
			for _, s := range all {
				if aliases := scenarios.Aliases(s.Name); len(aliases) > 0 {
					s.Shows += " Also named " + strings.Join(aliases, ", ") + "."
				}
				fmt.Fprintf(t, "%s\t%s\t%d\t%s\n", s.Name, scenario.Duration(s.Lasts), len(s.Nodes()), s.Shows)
			}
			return t.Flush()
		},
	}
	cmd.Flags().BoolVar(&faults, "faults", false, "list the available faults")
	return cmd
}
