package cli

import (
	"net/http"
	"net/url"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

func callbacksCommand() *cobra.Command {
	return group("callbacks", "Have telephones rung back", `Who calls an access number for callbacks ("conclave numbers add --callback") is not answered, and
rung back, if the telephone is listed here. A customer's own number serves that customer's telephones.
A shared number serves those that an operator has set, which grants them. The page /callback of each
node rings those that have a PIN.`,
		func(c *connection) []*cobra.Command {
			list := &cobra.Command{Use: "list", Short: "List the telephones that are rung back", Args: cobra.NoArgs,
				RunE: c.run(func(t task) error {
					return table(t.printer, client.List[v1.Callback](t, t.node, "/callbacks", longPages()), "NUMBER ACCOUNT TO PIN GRANTED",
						func(v v1.Callback) []any { return []any{v.Number, v.AccountID, v.To, v.PIN, v.Granted} })
				})}
			customer := ""
			remove := &cobra.Command{Use: "remove NUMBER", Short: "Have a telephone rung back no more", Args: cobra.ExactArgs(1),
				RunE: c.run(func(t task) error {
					path := client.Path("callbacks", t.args[0])
					if customer != "" {
						path += "?" + url.Values{"customer": {customer}}.Encode()
					}
					if err := client.Send(t, t.node, http.MethodDelete, path, nil, nil); err != nil {
						return err
					}
					t.done("%s is not rung back any more", t.args[0])
					return nil
				})}
			remove.Flags().StringVar(&customer, "customer", "", "`ID` of the customer, if several list the number")
			return []*cobra.Command{list, setCallback(c), remove}
		})
}

func setCallback(c *connection) *cobra.Command {
	var in v1.PutCallback
	cmd := &cobra.Command{Use: "set NUMBER --account NAME", Short: "Have a telephone rung back", Args: cobra.ExactArgs(1),
		Example: "  conclave callbacks set \"+49 89 123456\" --account conf1234 --pin 4711",
		RunE: c.run(func(t task) error {
			var v v1.Callback
			if err := client.Send(t, t.node, http.MethodPut, client.Path("callbacks", t.args[0]), in, &v); err != nil {
				return err
			}
			return t.one(v)
		})}
	cmd.Flags().StringVar(&in.Account, "account", "", "who pays: its name or id")
	cmd.Flags().StringVar(&in.To, "to", "", "`NUMBER` that it is connected with; left out: its user keys one in")
	cmd.Flags().StringVar(&in.PIN, "pin", "", "4 to 12 digits for the page /callback; left out: that does not ring it")
	_ = cmd.MarkFlagRequired("account") // the flag is there
	return cmd
}
