package cli

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

// Alarms is `conclave cluster alarms`, which queries a running node.
func Alarms() *cobra.Command {
	c, acknowledge := &connection{}, false
	cmd := &cobra.Command{Use: "alarms", Short: "List the cluster's alarms, with their start times and fixes", Args: cobra.NoArgs,
		RunE: c.run(func(t task) error {
			if acknowledge {
				if err := client.Send(t, t.node, http.MethodPost, client.Path("cluster", "alarms", "acknowledge"), nil, nil); err != nil {
					return err
				}
			}
			v, err := client.Get[v1.Overview](t, t.node, client.Path("cluster"), nil)
			switch {
			case err != nil:
				return err
			case t.json:
				return t.encode(v.Alarms)
			}
			if printAlarms(t.w, v.Alarms); len(v.Alarms) == 0 {
				printNoAlarms(t.w, readSetup(t))
			}
			return nil
		})}
	c.flags(cmd)
	cmd.Flags().BoolVar(&acknowledge, "acknowledge", false, "first acknowledge the alarm that the database lost commits (went back in time)")
	return cmd
}

// printNoAlarms says that all is well unless a required step of the setup is open. Scripts look for that sentence, so an optional step
// that an upgrade adds must not take it away.
func printNoAlarms(w io.Writer, s clusterStatus) {
	isMissing := func(step v1.SetupStep) bool { return step.State == v1.StepOpen && !step.Optional }
	switch {
	case s.SetupProblem != "":
		fmt.Fprintf(w, "There are no alarms.\nThe setup could not be checked: %s\n", plain(s.SetupProblem))
	case s.Setup != nil && slices.ContainsFunc(s.Setup.Steps, isMissing):
		fmt.Fprintln(w, "There are no alarms.\nThe setup is not finished. conclave status lists its open steps.")
	default:
		fmt.Fprintln(w, "All is well.")
	}
}

// previewDrain prints a drain's effect on callers.
func previewDrain(t task, path string, q url.Values) error {
	v, err := client.Get[v1.DrainPreview](t, t.node, path, q)
	if err != nil || t.json {
		if err == nil {
			err = t.encode(v)
		}
		return err
	}
	for _, m := range v.Moves {
		fmt.Fprintf(t.w, "%d conferences with %d participants continue at node %s of site %s.\n",
			m.Conferences, m.Participants, m.To.Node, m.To.Site)
	}
	for _, s := range v.Stays {
		fmt.Fprintf(t.w, "%s, with %d participants, stays until it ends: %s.\n", plain(s.Room), s.Participants, s.Why)
	}
	fmt.Fprintf(t.w, "%d calls that came in there continue: at a node of the site or its standby site that reaches them, or else where they are.\n",
		v.Calls)
	for _, n := range v.Silent {
		fmt.Fprintf(t.w, "Node %s failed to report its conferences: %s\n", n.Node, plain(n.Problem))
	}
	return nil
}
