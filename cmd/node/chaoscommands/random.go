package chaoscommands

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/chaos/check"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/chaos/walk"
)

func randomCommand() *cobra.Command {
	var f runFlags
	var addresses bool
	minutes, endpoints, nodes, tries := 5, 24, []int{3, 1}, 0
	var standby bool
	cmd := &cobra.Command{
		Use:   "random",
		Short: "Run random users and random faults, reproducibly",
		Long: `Generates a scenario from a seed, prints it and runs it. The same seed and the same flags
give the same scenario. If it breaks a promise, shorter scenarios are tried, and the
shortest that still breaks one of the same promises is saved as a file for conclave chaos run.`,
		Example: `  conclave chaos random
  conclave chaos random --seed 7 --minutes 10 --endpoints 100 --nodes 3,3,1 --shrink 8`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if minutes < 1 || minutes > 24*60 {
				return fmt.Errorf("--minutes %d: write 1 to %d", minutes, 24*60)
			}
			if endpoints != 0 && (endpoints < scenario.FewestUsers || endpoints > scenario.MostUsers) {
				return fmt.Errorf("--endpoints %d: write %d to %d, or 0 for rooms alone", endpoints, scenario.FewestUsers, scenario.MostUsers)
			}
			if len(nodes) < 2 || len(nodes) > 5 || slices.Min(nodes) < 1 || slices.Max(nodes) > 8 {
				return errors.New("--nodes: write 1 to 8 for each of 2 to 5 sites, as in 3,3,1")
			}
			if tries < 0 {
				return fmt.Errorf("--shrink %d: write a number of runs, or 0 for none", tries)
			}
			if !cmd.Flags().Changed("seed") {
				f.seed = uint64(time.Now().Unix())
			}
			size := walk.Size{Lasts: time.Duration(minutes) * time.Minute, Endpoints: endpoints, Nodes: nodes, StandbySites: standby}
			if cmd.Flags().Changed("service-addresses") {
				size.ServiceAddresses = &addresses
			}
			return f.random(cmd, walk.Random(f.seed, size), tries)
		},
	}
	f.add(cmd)
	cmd.Flags().Lookup("seed").Usage = "random seed: the same `NUMBER` gives the same run; a new one if it is not given"
	cmd.Flags().Lookup("seed").DefValue = "0" // which the help does not print
	cmd.Flags().IntVar(&minutes, "minutes", minutes, "`MINUTES` of calls and faults")
	cmd.Flags().IntVar(&endpoints, "endpoints", endpoints, "`NUMBER` of random users' phones and outside parties; 0: only callers in rooms")
	cmd.Flags().IntSliceVar(&nodes, "nodes", nodes, "`NUMBERS` of nodes, one for each site")
	cmd.Flags().BoolVar(&addresses, "service-addresses", false, "give the nodes service addresses, or with =false none; else the seed decides")
	cmd.Flags().BoolVar(&standby, "standby-sites", false, "give each site a standby site, and kill, freeze and cut off whole sites")
	cmd.Flags().IntVar(&tries, "shrink", 6, "how many shorter `RUNS` to try when a promise is broken")
	return cmd
}

// random runs a random scenario and, if it breaks a promise, shorter ones.
func (f *runFlags) random(cmd *cobra.Command, s scenario.Scenario, tries int) error {
	out := cmd.OutOrStdout()
	fmt.Fprintf(out, "The seed is %d.\n\n%s", f.seed, s)
	first, err := f.runOne(cmd, s)
	broken := brokenOf(first.verdicts)
	if err != nil || len(broken) == 0 {
		return err
	}
	ran, last := 0, broken // those that the shortest scenario so far breaks
	fails := func(shorter scenario.Scenario) (bool, error) {
		ran++
		shorter.Name = fmt.Sprintf("%s-shorter-%d", s.Name, ran)
		fmt.Fprintf(out, "\nDoes a shorter scenario fail too?\n%s", shorter)
		again, err := f.runOne(cmd, shorter)
		same := slices.DeleteFunc(brokenOf(again.verdicts), func(name string) bool { return !slices.Contains(broken, name) })
		if len(same) > 0 {
			last = same
		}
		return len(same) > 0, err
	}
	short := s
	for _, v := range suspects(first.verdicts, (tries+1)/2) {
		narrow := walk.Narrow(s, first.run, v)
		failed, err := fails(narrow)
		if err != nil {
			return err
		}
		if failed {
			short = narrow
			break
		}
	}
	if short, err = walk.Shrink(short, tries-ran, fails); err != nil {
		return err
	}
	file := filepath.Join(f.report, s.Name+"-shortest"+scenario.Extension)
	if err := writeScenario(file, short); err != nil {
		return err
	}
	command := fmt.Sprintf("conclave chaos run %s --seed %d", file, f.seed)
	if f.program != "" {
		command += " --program " + f.program
	}
	return fmt.Errorf("promises were broken (%s). The shortest scenario has %d of %d faults, and breaks %s: %s",
		strings.Join(broken, ", "), len(short.Faults), len(s.Faults), strings.Join(last, ", "), command)
}

// suspects are the violations that a short scenario may show again: the first one of each promise that names an episode or a room.
func suspects(verdicts []check.Verdict, most int) (all []check.Violation) {
	for _, v := range slices.Backward(verdicts) {
		if i := slices.IndexFunc(v.Broken, func(b check.Violation) bool { return b.Episode > 0 || b.Room != "" }); i >= 0 && len(all) < most {
			all = append(all, v.Broken[i])
		}
	}
	return all
}
