package chaoscommands

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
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
	minutes, endpoints, nodes, tries := 5, strconv.Itoa(walk.DefaultEndpoints), []int{3, 1}, 0
	var standby bool
	cmd := &cobra.Command{
		Use:   "random",
		Short: "Run random users and random faults, reproducibly",
		Long: `Generates a scenario from a seed, prints it and runs it. The same seed and the same flags
give the same scenario. If it breaks a promise, shorter scenarios are tried, and the
shortest that still breaks one of the same promises is saved as a file for conclave chaos run.
A run that violates only timing, and only while the machine is saturated, is inconclusive: its exit
code is 3, and no shorter scenarios are tried.`,
		Example: `  conclave chaos random
  conclave chaos random --endpoints auto
  conclave chaos random --seed 7 --minutes 10 --endpoints 100 --nodes 3,3,1 --shrink 8`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if minutes < 1 || minutes > 24*60 {
				return fmt.Errorf("--minutes %d: write 1 to %d", minutes, 24*60)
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
			size := walk.Size{Lasts: time.Duration(minutes) * time.Minute, Nodes: nodes, StandbySites: standby}
			if cmd.Flags().Changed("service-addresses") {
				size.ServiceAddresses = &addresses
			}
			var err error
			if size.Endpoints, err = f.endpoints(cmd, endpoints, size); err != nil {
				return err
			}
			fmt.Fprintf(cmd.OutOrStdout(), "The seed is %d. To repeat the run: %s\n\n", f.seed, f.repeat(size))
			return f.random(cmd, walk.Random(f.seed, size), tries)
		},
	}
	f.add(cmd)
	cmd.Flags().Lookup("seed").Usage = "random seed: the same `NUMBER` gives the same run; a new one if it is not given"
	cmd.Flags().Lookup("seed").DefValue = "0" // which the help does not print
	cmd.Flags().IntVar(&minutes, "minutes", minutes, "`MINUTES` of calls and faults")
	cmd.Flags().StringVar(&endpoints, "endpoints", endpoints,
		"`NUMBER` of random users' phones and outside parties; 0: only callers in rooms; auto: as many as the machine carries")
	cmd.Flags().IntSliceVar(&nodes, "nodes", nodes, "`NUMBERS` of nodes, one for each site")
	cmd.Flags().BoolVar(&addresses, "service-addresses", false, "give the nodes service addresses, or with =false none; else the seed decides")
	cmd.Flags().BoolVar(&standby, "standby-sites", false, "give each site a standby site, and kill, freeze and cut off whole sites")
	cmd.Flags().IntVar(&tries, "shrink", 6, "how many shorter `RUNS` to try when a promise is broken")
	return cmd
}

// repeat returns the command that gives the same plan on any machine.
func (f *runFlags) repeat(size walk.Size) string {
	var nodes []string
	for _, n := range size.Nodes {
		nodes = append(nodes, strconv.Itoa(n))
	}
	command := fmt.Sprintf("conclave chaos random --seed %d --minutes %.0f --endpoints %d --nodes %s",
		f.seed, size.Lasts.Minutes(), size.Endpoints, strings.Join(nodes, ","))
	if size.ServiceAddresses != nil {
		command += fmt.Sprint(" --service-addresses=", *size.ServiceAddresses)
	}
	if size.StandbySites {
		command += " --standby-sites"
	}
	return command + f.systemFlags()
}

// systemFlags are those that choose the system under test.
func (f *runFlags) systemFlags() (flags string) {
	if f.program != "" {
		flags += " --program " + f.program
	}
	if f.inventory != "" {
		flags += " --inventory " + f.inventory
	}
	return flags
}

// random runs a random scenario and, if it breaks a promise, shorter ones.
func (f *runFlags) random(cmd *cobra.Command, s scenario.Scenario, tries int) error {
	out := cmd.OutOrStdout()
	fmt.Fprint(out, s)
	first, err := f.runOne(cmd, s)
	if check.OutcomeOf(first.verdicts...) == check.Inconclusive {
		return inconclusiveError{[]string{s.Name}}
	}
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
	command := fmt.Sprintf("conclave chaos run %s --seed %d", file, f.seed) + f.systemFlags()
	return fmt.Errorf("promises were broken (%s). The shortest scenario has %d of %d faults, and breaks %s: %s",
		strings.Join(broken, ", "), len(short.Faults), len(s.Faults), strings.Join(last, ", "), command)
}

// suspects are the violations that a short scenario may show again: the first one of each promise that names an episode or a room.
func suspects(verdicts []check.Verdict, most int) (all []check.Violation) {
	for _, v := range slices.Backward(verdicts) {
		broken := v.Conclusive()
		if i := slices.IndexFunc(broken, func(b check.Violation) bool { return b.Episode > 0 || b.Room != "" }); i >= 0 && len(all) < most {
			all = append(all, broken[i])
		}
	}
	return all
}
