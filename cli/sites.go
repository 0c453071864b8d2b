package cli

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

func sitesCommand() *cobra.Command {
	return group("sites", "List and drain sites, and override their reachability",
		"Each node probes the other sites and decides by itself where to send calls. An operator's override takes\n"+
			"precedence, at all nodes of the queried node's site, until it is set to auto again. A draining site refuses new\n"+
			"calls; another site takes over its rooms, with their conferences and callers, and calls that came in through it\n"+
			"continue. Overrides and drains survive restarts.",
		func(c *connection) []*cobra.Command {
			return []*cobra.Command{listSites(c), showSite(c), drainSite(c), undrainSite(c), forceSite(c, "force-up",
				"Treat a site as up, whatever the probes say", "up"),
				forceSite(c, "force-down", "Treat a site as down: callers talk in local conferences",
					"down"), forceSite(c, "auto", "Let the probes decide again", "auto")}
		})
}

func listSites(c *connection) *cobra.Command {
	return &cobra.Command{Use: "list", Short: "List the sites, with their reachability and its reason", Args: cobra.NoArgs,
		RunE: c.run(func(t task) error {
			list, err := client.Get[[]v1.Site](t, t.node, client.Path("sites"), nil)
			if err != nil {
				return err
			}
			return table(t.printer, each(list), "SITE VERDICT SINCE MODE DRAIN NODES ALIVE WHY", func(s v1.Site) []any {
				return []any{s.Site, s.Verdict, s.Since, s.Mode, drainInWords(s.Drain), s.Nodes, s.Alive, s.Why}
			})
		})}
}

func drainInWords(d *v1.SiteDrain) string {
	switch {
	case d == nil:
		return ""
	case d.To == "":
		return "yes"
	}
	return "to " + d.To
}

func drainSite(c *connection) *cobra.Command {
	var to string
	var within time.Duration
	var dry bool
	cmd := &cobra.Command{Use: "drain SITE", Short: "Take a site and all its nodes out of service", Args: cobra.ExactArgs(1),
		Example: "  conclave sites drain munich --to berlin --within 2h\n  conclave sites show munich",
		RunE: c.run(func(t task) error {
			if dry {
				q := newQuery()
				q.add("to", to)
				return previewDrain(t, client.Path("sites", t.args[0], "draining"), q.Values)
			}
			return t.setState("sites", "draining", v1.SiteDraining{Draining: true, To: to, Within: int(within.Seconds())},
				"Site %[1]s is draining; conclave sites show %[1]s shows its remaining calls.")
		})}
	cmd.Flags().StringVar(&to, "to", "", "standby `SITE` that takes over its rooms; empty: its standby-site, or the largest")
	cmd.Flags().BoolVar(&dry, "dry-run", false, "only show the effect on callers")
	cmd.Flags().DurationVar(&within, "within", 0, "`TIME` after which the remaining calls are ended; 0: no deadline")
	return cmd
}

func undrainSite(c *connection) *cobra.Command {
	return &cobra.Command{Use: "undrain SITE", Short: "Return a site to service: its rooms move back", Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			return t.setState("sites", "draining", v1.SiteDraining{}, "Site %s is back in service.")
		})}
}

func forceSite(c *connection, use, short, mode string) *cobra.Command {
	return &cobra.Command{Use: use + " SITE", Short: short, Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			return t.setState("sites", "verdict", v1.Verdict{Mode: mode}, "The reachability of site %s is set to "+mode+".")
		})}
}

func showSite(c *connection) *cobra.Command {
	return &cobra.Command{Use: "show SITE", Short: "Show a site: its nodes, Raft group and drain state, and how other sites see it",
		Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			d, err := client.Get[v1.SiteDetail](t, t.node, client.Path("sites", t.args[0]), nil)
			if err != nil {
				return err
			}
			return printSite(t, d)
		})}
}

func printSite(t task, d v1.SiteDetail) error {
	if t.json {
		return t.encode(d)
	}
	if !d.Own {
		fmt.Fprintf(t.w, "verdict here   %s since %s, mode %s: %s\n", d.Verdict, clock(d.Since), d.Mode, plain(d.Why))
	}
	if d.Drain != nil {
		fmt.Fprintf(t.w, "drains         %s; %d conferences and %d calls are left; calls end at %s\n",
			cmp.Or(drainInWords(d.Drain), "yes"), d.Conferences, d.Calls, clock(d.Drain.Until))
	} else {
		fmt.Fprintf(t.w, "in use         %d conferences, %d calls\n", d.Conferences, d.Calls)
	}
	if r := d.Raft; r != nil {
		fmt.Fprintf(t.w, "Raft           leader %s, term %d, voters %s, spares %s; %d rooms\n",
			cmp.Or(r.Leader, "none"), r.Term, strings.Join(r.Voters, " "), cmp.Or(strings.Join(r.Spares, " "), "none"), r.Rooms)
	}
	if s := d.Standby(); s != nil {
		fmt.Fprintf(t.w, "standby site   %s\n", plain(s.String()))
		for _, trunk := range s.RefusingTrunks {
			fmt.Fprintf(t.w, "               refused by %s\n", plain(trunk))
		}
		for _, address := range s.ServiceAddresses {
			fmt.Fprintf(t.w, "               serves %s\n", plain(address))
		}
	}
	fmt.Fprintf(t.w, "\nnodes (%d)\n", len(d.Members))
	err := table(t.printer, each(d.Members), "NODE STATE READY ROLE VERSION CALLS CONFERENCES PARTICIPANTS DATABASE COPY-AGE JOURNAL DEAD PROBLEM", func(n v1.NodeDetail) []any {
		return []any{n.Node.Node, stateOf(n.Node), n.Ready, n.Role, n.Version, n.Calls, n.Conferences, n.Participants, n.Store,
			time.Duration(n.CopyAgeSeconds * float64(time.Second)).Round(time.Second), n.JournalRecords, n.DeadLetters, n.Problem}
	})
	printMoves(t, d.Members)
	if err != nil || len(d.Views) == 0 {
		return err
	}
	fmt.Fprintf(t.w, "\nseen from\n")
	return table(t.printer, each(d.Views), "SITE NODE VERDICT SINCE MODE WHY", func(v v1.SiteView) []any {
		return []any{v.From.Site, v.From.Node, v.Verdict, v.Since, v.Mode, v.Why}
	})
}

// printMoves lists the calls that a drain waits for, and the service addresses.
func printMoves(t task, nodes []v1.NodeDetail) {
	var lines []string
	for _, n := range nodes {
		if n.Draining && n.Calls > 0 {
			line := fmt.Sprintf("The drain of %s waits for %d calls.", n.Node.Node, n.Calls)
			if n.StuckCalls > 0 {
				line += fmt.Sprintf(" No other node can reach %d of them, so a stop may end those.", n.StuckCalls)
			}
			lines = append(lines, line)
			if n.Continuity != nil {
				for _, id := range n.Continuity.StuckCalls {
					lines = append(lines, "  call "+id)
				}
			}
		}
		for _, a := range n.ServiceAddresses() {
			if a.Served {
				lines = append(lines, fmt.Sprintf("Service address %s of %s is at %s.", a.Address, a.Home, n.Node.Node))
			}
		}
	}
	if len(lines) > 0 {
		fmt.Fprintf(t.w, "\n%s\n", strings.Join(lines, "\n"))
	}
}
