package cli

import (
	"net/http"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/v1"
)

func holdsCommand() *cobra.Command {
	return group("holds", "Manage legal holds on customers and numbers",
		"Records on hold are not pruned, and erasures defer their usage records and traces. Only operators see the holds.",
		func(c *connection) []*cobra.Command {
			list := listCommand(c, "List holds", "/holds", nil, "ID SINCE CUSTOMER NUMBER REASON",
				func(h v1.Hold) []any { return []any{h.ID, h.CreatedAt, h.CustomerName, h.Number, h.Reason} })
			remove := resource[v1.Hold]{group: "holds", one: "hold"}.removePermanently(c,
				`HOLD is an id from "holds list". Pruning and the deferred erasures continue within seconds.`)
			return []*cobra.Command{list, addHold(c), remove}
		})
}

func addHold(c *connection) *cobra.Command {
	var in v1.NewHold
	cmd := &cobra.Command{Use: "add", Short: "Put a customer or a number on hold", Args: cobra.NoArgs,
		Example: `  conclave holds add --number "+49 89 123456" --reason "Traceback 4711"`,
		RunE: c.run(func(t task) error {
			var h v1.Hold
			if err := client.Send(t, t.node, http.MethodPost, "/holds", in, &h); err != nil {
				return err
			}
			return t.one(h)
		})}
	addFlags(cmd, fields.Holds, &in)
	_ = cmd.MarkFlagRequired("reason") // the flag is there
	return cmd
}
