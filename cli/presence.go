package cli

import (
	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

func presenceCommand() *cobra.Command {
	return group("presence", "Show whether SIP users can be called",
		"A user is offline, available, away, busy, on-the-phone or do-not-disturb. To follow changes, run: conclave events --type presence",
		func(c *connection) []*cobra.Command { return []*cobra.Command{listPresence(c), showPresence(c)} })
}

func listPresence(c *connection) *cobra.Command {
	var customer string
	cmd := &cobra.Command{Use: "list", Short: "List the presence of SIP users", Args: cobra.NoArgs,
		Example: "  conclave presence list --customer Acme",
		RunE: c.run(func(t task) error {
			q := query{longPages()}
			if err := q.addCustomer(t, customer); err != nil {
				return err
			}
			return table(t.printer, client.List[v1.Presence](t, t.node, "/presence", q.Values), "USERNAME EXTENSION NAME STATUS NOTE",
				func(v v1.Presence) []any { return []any{v.Username, v.Extension, v.Name, v.Status, v.Note} })
		})}
	cmd.Flags().StringVar(&customer, "customer", "", "only users of this `CUSTOMER`: id or name")
	return cmd
}

func showPresence(c *connection) *cobra.Command {
	return &cobra.Command{Use: "show USERNAME", Short: "Show the presence of a SIP user", Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			return getAndPrint[v1.Presence](t, client.Path("sip-users", t.args[0], "presence"))
		})}
}
