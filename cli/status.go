package cli

import (
	"fmt"
	"io"
	"net/http"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

// clusterStatus is the content of the portal's first page.
type clusterStatus struct {
	Alarms       []v1.Alarm   `json:"alarms"`
	Setup        *v1.Setup    `json:"setup,omitempty"` // nil if the node has no checklist, or could not read it
	SetupProblem string       `json:"setupProblem,omitempty"`
	Warnings     []v1.Warning `json:"warnings,omitempty"`
}

func statusCommand() *cobra.Command {
	c := &connection{}
	var skip, unskip []string
	cmd := &cobra.Command{Use: "status", Short: "Show the alarms, and the steps that remain to set up", Args: cobra.NoArgs,
		Long: `Shows the cluster's alarms, the settings that refer to something that does not exist, and the first-run
checklist while a step of it is open. Skip the optional steps that you do not need, such as trunk or browsers.`,
		Example: "  conclave status\n  conclave status --skip trunk,browsers",
		RunE: c.run(func(t task) error {
			if err := skipSteps(t, skip, true); err != nil {
				return err
			}
			if err := skipSteps(t, unskip, false); err != nil {
				return err
			}
			overview, err := client.Get[v1.Overview](t, t.node, "/cluster", nil)
			if err != nil {
				return err
			}
			s := readStatus(t, overview.Alarms)
			if t.json {
				return t.encode(s)
			}
			printStatus(t.w, s)
			return nil
		})}
	c.flags(cmd)
	cmd.Flags().StringSliceVar(&skip, "skip", nil, "first mark these optional `STEPS` as not needed")
	cmd.Flags().StringSliceVar(&unskip, "unskip", nil, "first put these skipped `STEPS` back on the checklist")
	return cmd
}

func skipSteps(t task, steps []string, skipped bool) error {
	for _, step := range steps {
		if err := client.Send(t, t.node, http.MethodPatch, "/setup", v1.SetupEdit{Step: step, Skipped: skipped}, nil); err != nil {
			return err
		}
	}
	return nil
}

// readSetup reads the checklist. It does not fail, because the alarms matter most while the database is unavailable.
func readSetup(t task) (s clusterStatus) {
	if setup, err := client.Get[v1.Setup](t, t.node, "/setup", nil); err == nil {
		s.Setup = &setup
	} else if !client.IsNotFound(err) { // a node of an earlier release has no checklist
		s.SetupProblem = err.Error()
	}
	return s
}

// readStatus adds the checklist and the warnings to the alarms.
func readStatus(t task, alarms []v1.Alarm) clusterStatus {
	s := readSetup(t)
	if s.Alarms = alarms; s.SetupProblem != "" {
		return s
	}
	warnings, err := client.Get[v1.Page[v1.Warning]](t, t.node, "/setup/warnings", nil)
	if err != nil && !client.IsNotFound(err) {
		s.SetupProblem = err.Error()
	}
	s.Warnings = warnings.Items
	return s
}

func printAlarms(w io.Writer, alarms []v1.Alarm) {
	for _, a := range alarms {
		since := ""
		if !a.Since.IsZero() {
			since = "Since " + clock(a.Since) + ". "
		}
		fmt.Fprintf(w, "%s\n  %s%s\n", plain(a.What), since, plain(a.Do))
	}
}

func printStatus(w io.Writer, s clusterStatus) {
	printAlarms(w, s.Alarms)
	for _, warning := range s.Warnings[:min(len(s.Warnings), shownRows)] {
		object := fmt.Sprintf("%s %q", warning.Kind, warning.Name)
		if warning.Customer != "" {
			object += " of " + warning.Customer
		}
		showWarnings(w, []string{object + ": " + warning.Problem})
	}
	showMore(w, len(s.Warnings))
	switch {
	case s.SetupProblem != "":
		fmt.Fprintf(w, "The setup could not be checked: %s\n", plain(s.SetupProblem))
	case s.Setup != nil && !s.Setup.Complete:
		printChecklist(w, *s.Setup)
	case len(s.Alarms)+len(s.Warnings) == 0:
		fmt.Fprintln(w, "All is well.")
	}
}

func printChecklist(w io.Writer, setup v1.Setup) {
	fmt.Fprint(w, "The setup is not finished.\n\n")
	table := tabwriter.NewWriter(w, 0, 8, 2, ' ', 0)
	for _, s := range setup.Steps {
		if s.State != v1.StepOpen {
			fmt.Fprintf(table, "%s\t%s\t\n", s.State, s.Title)
			continue
		}
		fmt.Fprintf(table, "%s\t%s\t%s %s\n", s.State, s.Title, s.Problem, s.Do)
		if s.Command != "" {
			fmt.Fprintf(table, "\t\t→ %s\n", s.Command)
		}
		if s.Optional {
			fmt.Fprintf(table, "\t\t→ if not needed: conclave status --skip %s\n", s.ID)
		}
	}
	table.Flush()
}
