package cli

import (
	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

func listPrices(c *connection) *cobra.Command {
	var service, search string
	cmd := &cobra.Command{Use: "prices ACCOUNT", Short: "List the current and scheduled prices of an account", Args: cobra.ExactArgs(1),
		Long:    "Lists the rates that the account pays, from its tariff and its product. The longest matching prefix applies.",
		Example: "  conclave accounts prices acme-1 --service outgoing --search +4917",
		RunE: c.run(func(t task) error {
			q := newQuery()
			q.add("service", service)
			q.add("search", search)
			q.add("limit", "1000")
			list := client.List[v1.Price](t, t.node, client.Path("accounts", t.args[0], "prices"), q.Values)
			return table(t.printer, list, rateHeadings, func(p v1.Price) []any {
				if p.Unpriced {
					p.State = "unpriced"
				}
				return rateCells(p.Rate)
			})
		})}
	cmd.Flags().StringVar(&service, "service", "", "only this `SERVICE`: conferencing, incoming, outgoing, on-net, short, video or transcription")
	cmd.Flags().StringVar(&search, "search", "", "only rates with this `TEXT` in their name, or for this prefix or number")
	return cmd
}
