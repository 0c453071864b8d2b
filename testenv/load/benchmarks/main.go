package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"
)

type options struct {
	runner
	rounds            int
	update, buildOnly bool
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := command().ExecuteContext(ctx)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "scripts/benchmarks:", err)
		os.Exit(1)
	}
}

func command() *cobra.Command {
	var o options
	c := &cobra.Command{Use: "scripts/benchmarks [SECTION...]", SilenceUsage: true, SilenceErrors: true,
		Long: "Measures the figures of BENCHMARKS.md on an idle machine, and prints its tables.\nSections: " + sectionNames()}
	f := c.Flags()
	f.IntVar(&o.rounds, "rounds", 3, "number of rounds, of which the median counts")
	f.BoolVar(&o.update, "update", false, "also write the tables into BENCHMARKS.md")
	f.BoolVar(&o.smoke, "smoke", false, "only check that the loads work: one round with tiny sizes, also on a busy machine")
	f.BoolVar(&o.buildOnly, "build-only", false, "build the executables, so that a later run begins at once")
	f.StringVar(&o.program, "program", "", "the node's `EXECUTABLE`; default: the working tree, built as a release is")
	f.StringVar(&o.logs, "logs", "", "`DIRECTORY` for each load's output and figures; default: a new one in bin/benchmarks")
	f.StringVar(&o.root, "root", ".", "`DIRECTORY` of the repository")
	c.MarkFlagsMutuallyExclusive("smoke", "update")
	c.MarkFlagsMutuallyExclusive("smoke", "rounds")
	c.RunE = func(c *cobra.Command, names []string) error {
		if o.smoke {
			o.rounds = 1
		}
		if o.rounds < 1 {
			return fmt.Errorf("--rounds %d: write 1 or more", o.rounds)
		}
		chosen, err := choose(names)
		if err != nil {
			return err
		}
		if err := o.build(c.Context(), chosen); err != nil || o.buildOnly {
			return err
		}
		return o.measureAll(c.Context(), chosen)
	}
	return c
}

func sectionNames() string {
	var names []string
	for _, s := range sections {
		names = append(names, s.name)
	}
	return strings.Join(names, ", ")
}

func choose(names []string) (chosen []section, _ error) {
	if len(names) == 0 {
		return sections, nil
	}
	for _, name := range names {
		i := slices.IndexFunc(sections, func(s section) bool { return s.name == name })
		if i < 0 {
			return nil, fmt.Errorf("there is no section %q: choose from %s", name, sectionNames())
		}
		chosen = append(chosen, sections[i])
	}
	return chosen, nil
}

func (o *options) measureAll(ctx context.Context, chosen []section) error {
	origin, err := describe(o.program)
	if err != nil {
		return err
	}
	if o.smoke {
		origin += " A smoke test: the figures mean nothing."
	} else {
		origin += fmt.Sprintf(" Rounds: %d.", o.rounds)
		if err := awaitIdle(ctx); err != nil {
			return err
		}
	}
	fmt.Printf("%s\nLogs: %s\n", origin, o.logs)
	var problems []error
	for _, s := range chosen {
		rounds, failed := o.measure(ctx, s)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		text := fill(s.table, rounds) + "\n\n" + origin
		if len(failed) > 0 {
			text += " **Failed:** " + strings.Join(failed, ", ") + "."
			problems = append(problems, fmt.Errorf("%s failed: %s", s.name, strings.Join(failed, ", ")))
		}
		fmt.Printf("\n## %s\n\n%s\n\n", s.name, text)
		if o.update {
			problems = append(problems, update(filepath.Join(o.root, "BENCHMARKS.md"), s.name, text))
		}
	}
	return errors.Join(problems...)
}

// measure has a section's loads take turns, so that a change in the machine's speed affects both sides of a ratio.
func (o *options) measure(ctx context.Context, s section) (rounds []round, failed []string) {
	for n := 1; n <= o.rounds; n++ {
		r := round{}
		for _, l := range s.loads {
			began, name, outcome := time.Now(), fmt.Sprintf("%s-%s-%d", s.name, l.name, n), "done"
			figures, err := o.run(ctx, l, name)
			if ctx.Err() != nil {
				return nil, nil
			}
			r[l.name] = figures
			if err == nil {
				err = r.check(s.table, l.name)
			}
			if err != nil {
				failed, outcome = append(failed, fmt.Sprintf("%s in round %d", l.name, n)), "FAILED: "+err.Error()
			}
			fmt.Fprintf(os.Stderr, "%s, %.0f s: %s\n", name, time.Since(began).Seconds(), outcome)
		}
		rounds = append(rounds, r)
	}
	return rounds, failed
}
