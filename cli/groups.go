package cli

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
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
			return []*cobra.Command{g.add(c), g.list(c), g.show(c), g.edit(c), g.remove(c), g.login(c, true), g.login(c, false), g.night(c)}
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

// groupFlags are the settings of add and edit.
type groupFlags struct {
	extension, kind, strategy, fallback string
	members                             []string
	ringTime, maxWait, wrapUp           time.Duration
	maxWaiting                          int
	announcePosition, callback          bool
	hours                               hoursFlags
	menu                                menuFlags
}

func (g *groupFlags) addTo(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&g.extension, "extension", "", "the `DIGITS` that colleagues dial, up to six; empty removes them")
	f.StringVar(&g.kind, "kind", "", "ring, queue, hours or menu; a new group is ring")
	f.StringVar(&g.strategy, "strategy", "", "who rings: all, order or longest-idle; a new ring group has all, a new queue longest-idle")
	f.StringSliceVar(&g.members, "members", nil, "all `USERS` of the group in their order, by name or extension")
	f.DurationVar(&g.ringTime, "ring-time", 0, "how long the members ring, together or each; 0: the office's ring time")
	f.StringVar(&g.fallback, "fallback", "", "`DESTINATION` without an answer or a choice, such as *99bob for a mailbox; empty: none")
	f.DurationVar(&g.maxWait, "max-wait", 0, "for a queue: how long a caller waits at most; 0: 10m")
	f.IntVar(&g.maxWaiting, "max-waiting", 0, "for a queue: how many callers may wait; 0: 100")
	f.DurationVar(&g.wrapUp, "wrap-up", 0, "for a queue: how long an agent gets no call after one has ended")
	f.BoolVar(&g.announcePosition, "announce-position", false, "for a queue: callers hear their position")
	f.BoolVar(&g.callback, "callback", false, "for a queue: a caller may press 1 to keep its place and be called back; the account pays")
	g.hours.addTo(cmd)
	g.menu.addTo(cmd)
}

func (g *groupFlags) given(t task) (v1.GroupSettings, error) {
	ringTime, badRingTime := givenSeconds(t, "ring-time", g.ringTime, store.MaxRingTime)
	maxWait, badMaxWait := givenSeconds(t, "max-wait", g.maxWait, store.MaxQueueWait)
	wrapUp, badWrapUp := givenSeconds(t, "wrap-up", g.wrapUp, store.MaxWrapUp)
	menu, badMenu := g.menu.given(t)
	return v1.GroupSettings{
		Extension: given(t, "extension", &g.extension), Kind: given(t, "kind", &g.kind), Strategy: given(t, "strategy", &g.strategy),
		Members: given(t, "members", &g.members), Fallback: given(t, "fallback", &g.fallback), MaxWaiting: given(t, "max-waiting", &g.maxWaiting),
		RingSeconds: ringTime, MaxWaitSeconds: maxWait, WrapUpSeconds: wrapUp, Hours: g.hours.given(t), Menu: menu,
		AnnouncePosition: given(t, "announce-position", &g.announcePosition), Callback: given(t, "callback", &g.callback),
	}, errors.Join(badRingTime, badMaxWait, badWrapUp, badMenu)
}

func (g *groupCommands) add(c *connection) *cobra.Command {
	var flags groupFlags
	var account string
	cmd := &cobra.Command{Use: "add NAME", Short: "Add a ring group, a queue, opening hours or a menu", Args: cobra.ExactArgs(1),
		Example: `  conclave groups add reception --account conf1234 --extension 100 --members alice,bob --fallback '*99bob'
  conclave groups add hotline --account conf1234 --kind queue --members bob,carol --wrap-up 10s`,
		RunE: c.run(func(t task) error {
			settings, err := flags.given(t)
			if err != nil {
				return err
			}
			in := v1.NewGroup{Name: t.args[0], Account: account, GroupSettings: settings}
			return sendAndPrint[v1.Group](t, http.MethodPost, "/groups", in)
		})}
	flags.addTo(cmd)
	cmd.Flags().StringVar(&account, "account", "", "the `ACCOUNT` that pays, by id or name")
	_ = cmd.MarkFlagRequired("account") // the flag is there
	return cmd
}

func (g *groupCommands) edit(c *connection) *cobra.Command {
	var flags groupFlags
	var name, account string
	cmd := &cobra.Command{Use: "edit GROUP", Short: "Change a group", Args: cobra.ExactArgs(1),
		Long: "Changes only the settings whose flags are given.", Example: "  conclave groups edit sales --strategy order --ring-time 10s",
		RunE: c.run(func(t task) error {
			settings, err := flags.given(t)
			if err != nil {
				return err
			}
			path, err := g.find(t)
			if err != nil {
				return err
			}
			edit := v1.GroupEdit{Name: given(t, "name", &name), Account: given(t, "account", &account), GroupSettings: settings}
			return sendAndPrint[v1.Group](t, http.MethodPatch, path, edit)
		})}
	flags.addTo(cmd)
	cmd.Flags().StringVar(&name, "name", "", "new name")
	cmd.Flags().StringVar(&account, "account", "", "the `ACCOUNT` that pays, by id or name")
	return cmd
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
		return p.one(*status.Hours)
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
