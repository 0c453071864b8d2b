package cli

import (
	"fmt"
	"net/http"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

func groupsCommand() *cobra.Command {
	g := &groupCommands{}
	cmd := group("groups", "Manage ring groups, queues, opening hours and menus",
		"A ring group rings its members. The callers of a queue hear music until a member who has logged in is free.\n"+
			"Opening hours send a call on by the time, and a menu by the caller's key.\n"+
			"A GROUP is given by its name, extension or id.",
		func(c *connection) []*cobra.Command {
			return []*cobra.Command{g.add(c), g.list(c), g.show(c), g.edit(c), g.remove(c), g.login(c, true), g.login(c, false), g.night(c),
				g.importHolidays(c)}
		})
	for _, sub := range cmd.Commands() {
		if sub.Name() != "add" {
			sub.Flags().StringVar(&g.customer, "customer", "", "only groups of this `CUSTOMER`: id or name")
		}
	}
	return cmd
}

// groupCommands share the flag that narrows the search for a group.
type groupCommands struct{ customer string }

// find returns the path of the group that the first argument names, with more segments after it.
func (g *groupCommands) find(t task, more ...string) (string, error) {
	path := client.Path(append([]string{"groups", t.args[0]}, more...)...)
	id, err := t.customer(g.customer)
	if id != "" {
		path += "?customer=" + id
	}
	return path, err
}

func (g *groupCommands) add(c *connection) *cobra.Command {
	var in v1.NewGroup
	cmd := &cobra.Command{Use: "add NAME", Short: "Add a ring group, a queue, opening hours or a menu", Args: cobra.ExactArgs(1),
		Example: `  conclave groups add reception --account conf1234 --extension 100 --members alice,bob --fallback '*99bob'
  conclave groups add hotline --account conf1234 --kind queue --members bob,carol --wrap-up 10s`,
		RunE: c.run(func(t task) error {
			in.Name = t.args[0]
			return sendAndPrint[v1.Group](t, http.MethodPost, "/groups", in)
		})}
	addFlags(cmd, fields.Groups, &in)
	_ = cmd.MarkFlagRequired("account") // the flag is there
	return cmd
}

func (g *groupCommands) edit(c *connection) *cobra.Command {
	var edit v1.GroupEdit
	cmd := &cobra.Command{Use: "edit GROUP", Short: "Change a group", Args: cobra.ExactArgs(1),
		Long: "Changes only the settings whose flags are given.", Example: "  conclave groups edit sales --strategy order --ring-time 10s",
		RunE: c.run(func(t task) error {
			path, err := g.find(t)
			if err != nil {
				return err
			}
			return sendAndPrint[v1.Group](t, http.MethodPatch, path, edit)
		})}
	return editFlags(cmd, fields.Groups, &edit)
}

func (g *groupCommands) list(c *connection) *cobra.Command {
	return &cobra.Command{Use: "list", Short: "List groups", Args: cobra.NoArgs,
		RunE: c.run(func(t task) error {
			q := query{longPages()}
			if err := q.addCustomer(t, g.customer); err != nil {
				return err
			}
			return table(t.printer, client.List[v1.Group](t, t.node, "/groups", q.Values),
				"NAME EXTENSION CUSTOMER KIND STRATEGY MEMBERS FALLBACK NOW", groupRow)
		})}
}

func groupRow(v v1.Group) []any {
	var strategy, now string
	switch {
	case store.GroupKind(v.Kind).HasMembers():
		strategy = v.Strategy
	case v.Now != nil && v.Now.Night:
		now = "night"
	case v.Now != nil:
		now = v.Now.Period
	}
	return []any{v.Name, v.Extension, v.CustomerName, v.Kind, strategy, strings.Join(v.Members, ","), v.Fallback, now}
}

func (g *groupCommands) show(c *connection) *cobra.Command {
	return &cobra.Command{Use: "show GROUP", Short: "Show a group, the state of its members, and its waiting callers", Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			path, err := g.find(t)
			if err != nil {
				return err
			}
			v, err := client.Get[v1.Group](t, t.node, path, nil)
			if err != nil {
				return err
			}
			status, err := client.Get[v1.GroupStatus](t, t.node, client.Path("groups", v.ID, "status"), nil)
			if err != nil {
				return err
			}
			return printGroup(t.printer, v, status)
		})}
}

func printGroup(p printer, v v1.Group, status v1.GroupStatus) error {
	if p.json {
		return p.encode(struct {
			v1.Group
			Status v1.GroupStatus `json:"status"`
		}{v, status})
	}
	if err := p.one(v); err != nil {
		return err
	}
	if status.Hours != nil {
		fmt.Fprintln(p.w)
		if err := p.one(*status.Hours); err != nil || len(status.Holidays) == 0 {
			return err
		}
		fmt.Fprintln(p.w)
		return printHolidays(p, status.Holidays)
	}
	if v.Menu != nil {
		return nil
	}
	w := tabwriter.NewWriter(p.w, 0, 8, 2, ' ', 0)
	fmt.Fprint(w, "\nMEMBER\tSTATUS\n")
	for _, m := range status.Members {
		fmt.Fprintf(w, "%s\t%s\n", plain(m.Username), m.Status)
	}
	if len(status.Waiting) > 0 {
		fmt.Fprint(w, "\nCALLER\tNAME\tWAITS-SINCE\tRINGING\tCALLBACK\n")
	}
	for _, c := range status.Waiting {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", cellText(c.Number), cellText(c.Name), clock(c.Since), cellText(c.Ringing), cellText(c.Callback))
	}
	return w.Flush()
}

func (g *groupCommands) remove(c *connection) *cobra.Command {
	yes := false
	cmd := &cobra.Command{Use: "remove GROUP", Short: "Remove a group", Args: cobra.ExactArgs(1),
		Long: "The calls that wait in a queue are ended.",
		RunE: c.run(func(t task) error {
			path, err := g.find(t)
			if err != nil {
				return err
			}
			if err := t.confirm(yes, fmt.Sprintf("Remove the group %s? This cannot be undone.", t.args[0])); err != nil {
				return err
			}
			return t.sendAndReport(http.MethodDelete, path, nil, "removed the group %s", t.args[0])
		})}
	addYes(cmd, &yes)
	return cmd
}

func (g *groupCommands) login(c *connection, in bool) *cobra.Command {
	use, short := "login GROUP USERNAME", "Log a member of a queue in, as *54 does"
	if !in {
		use, short = "logout GROUP USERNAME", "Log a member of a queue out, as *55 does"
	}
	return &cobra.Command{Use: use, Short: short, Args: cobra.ExactArgs(2),
		RunE: c.run(func(t task) error {
			path, err := g.find(t, "agents", t.args[1])
			if err != nil {
				return err
			}
			return sendAndPrint[v1.GroupMember](t, http.MethodPut, path, v1.AgentLogin{LoggedIn: in})
		})}
}

func (g *groupCommands) night(c *connection) *cobra.Command {
	return &cobra.Command{Use: "night GROUP on|off", Short: "Turn the night key of opening hours on or off", Args: cobra.ExactArgs(2),
		RunE: c.run(func(t task) error {
			if t.args[1] != "on" && t.args[1] != "off" {
				return fmt.Errorf("night key %q: write on or off", t.args[1])
			}
			path, err := g.find(t, "night")
			if err != nil {
				return err
			}
			return sendAndPrint[v1.HoursStatus](t, http.MethodPut, path, v1.NightKey{On: t.args[1] == "on"})
		})}
}
