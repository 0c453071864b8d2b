package main

import (
	"fmt"
	"os/exec"
	"strings"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/testenv/load/compare"
)

func compareCommand(o *options) *cobra.Command {
	settings := compare.DefaultOptions()
	c := &cobra.Command{Use: "compare OLD NEW", Short: "Run the headline loads on two executables, and print the ratios",
		Long: `The builds take turns, with default settings, on one CPU. The command fails if NEW is worse than OLD
in a figure: by more than 15 %, and in each round. Of the global flags, only --node-cpu, --caller-cpu,
--defaults and --rtp apply.`,
		Args: cobra.ExactArgs(2)}
	c.Flags().IntVar(&settings.Rounds, "rounds", settings.Rounds, "number of rounds, of which the median counts")
	c.RunE = func(cmd *cobra.Command, programs []string) error {
		if settings.Rounds < 1 {
			return fmt.Errorf("--rounds %d: write 1 or more", settings.Rounds)
		}
		for i, program := range programs {
			if _, err := exec.LookPath(program); err != nil {
				return fmt.Errorf("name an executable of Conclave: %w", err)
			}
			settings.Builds[i] = o.target(program)
		}
		if _, err := exec.LookPath("ffmpeg"); err != nil {
			return fmt.Errorf("the callers' audio needs ffmpeg (apt-get install ffmpeg): %w", err)
		}
		o.node = programs[1] // so that none is built
		_, clean, err := o.ready(cmd.Context())
		if err != nil {
			return err
		}
		defer clean()
		settings.Progress = cmd.ErrOrStderr()
		report, err := compare.Run(cmd.Context(), settings)
		if err != nil {
			return err
		}
		if err := report.Write(cmd.OutOrStdout()); err != nil {
			return err
		}
		if worse := report.Worse(); len(worse) > 0 {
			return fmt.Errorf("the new build is worse in: %s", strings.Join(worse, "; "))
		}
		return nil
	}
	return c
}
