package chaoscommands

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/chaos/walk"
)

// A trial is measured after its users have begun their first episodes.
const trialRampUp, trialMeasured = 8 * time.Second, 15 * time.Second

// endpoints returns the number that the value of --endpoints stands for.
func (f *runFlags) endpoints(cmd *cobra.Command, value string, size walk.Size) (int, error) {
	if value != "auto" {
		n, err := strconv.Atoi(value)
		if err != nil || n != 0 && (n < scenario.FewestUsers || n > scenario.MostUsers) {
			return 0, fmt.Errorf("--endpoints %s: write %d to %d, auto, or 0 for rooms alone", value, scenario.FewestUsers, scenario.MostUsers)
		}
		return n, nil
	}
	out := cmd.OutOrStdout()
	fmt.Fprintln(out, "Measuring how many endpoints the machine carries. Each trial takes about a minute.")
	n, carries, err := walk.Capacity(func(n int) (float64, error) {
		size.Endpoints = n
		return f.trial(cmd, walk.Random(f.seed, size))
	})
	switch {
	case err != nil:
		return 0, fmt.Errorf("--endpoints auto: %w", err)
	case carries:
		fmt.Fprintf(out, "The machine carries %d endpoints.\n", n)
	default:
		fmt.Fprintf(out, "The machine was too busy in every trial. The run has the fewest endpoints, %d, and may be inconclusive.\n", n)
	}
	return n, nil
}

// trial runs a scenario briefly and without its faults, and returns the share of the machine's CPU time that was not idle.
func (f *runFlags) trial(cmd *cobra.Command, s scenario.Scenario) (float64, error) {
	s.Name, s.Faults, s.Lasts = s.Name+"-trial", nil, trialRampUp+trialMeasured
	dir, err := f.directory(s)
	if err != nil {
		return 0, err
	}
	seen, _, err := f.observe(cmd, s, dir, io.Discard)
	if err != nil {
		return 0, err
	}
	mean, measured := seen.Machine.Mean(seen.Started.Add(trialRampUp), seen.Started.Add(s.Lasts))
	if !measured {
		return 0, errors.New("the machine's load cannot be measured: give a number")
	}
	fmt.Fprintf(cmd.OutOrStdout(), "  %d endpoints leave %.0f %% idle\n", s.Users.Random, 100*mean.Idle)
	return 1 - mean.Idle, os.RemoveAll(dir)
}
