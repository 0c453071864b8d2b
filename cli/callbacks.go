package cli

import (
	"net/http"
	"net/url"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/v1"
)

func callbacksCommand() *cobra.Command {
	return group("callbacks", "Manage the phones that get callbacks",
		`A call to a callback number ("conclave numbers add --callback") is not answered. The caller is called
back if the phone is listed here. A customer's own number serves that customer's phones. A shared
number serves the phones that an operator has set, which grants them to the customer. The /callback
page of each node calls the phones that have a PIN.`,
		func(c *connection) []*cobra.Command {
			list := listCommand(c, "List the phones that get callbacks", "/callbacks", longPages(), "NUMBER ACCOUNT TO PIN GRANTED",
				func(v v1.Callback) []any { return []any{v.Number, v.AccountID, v.To, v.PIN, v.Granted} })
			customer := ""
			remove := &cobra.Command{Use: "remove NUMBER", Short: "Remove a phone from the callback list", Args: cobra.ExactArgs(1),
				RunE: c.run(func(t task) error {
					path := client.Path("callbacks", t.args[0])
					if customer != "" {
						path += "?" + url.Values{"customer": {customer}}.Encode()
					}
					return t.sendAndReport(http.MethodDelete, path, nil, "%s no longer gets callbacks", t.args[0])
				})}
			remove.Flags().StringVar(&customer, "customer", "", "`ID` of the customer, if several list the number")
			return []*cobra.Command{list, setCallback(c), remove}
		})
}

func setCallback(c *connection) *cobra.Command {
	var in v1.PutCallback
	cmd := &cobra.Command{Use: "set NUMBER --account NAME", Short: "Add a phone to the callback list, or change it", Args: cobra.ExactArgs(1),
		Example: "  conclave callbacks set \"+49 89 123456\" --account conf1234 --pin 4711",
		RunE: c.run(func(t task) error {
			return sendAndPrint[v1.Callback](t, http.MethodPut, client.Path("callbacks", t.args[0]), in)
		})}
	addFlags(cmd, fields.Callbacks, &in)
	_ = cmd.MarkFlagRequired("account") // the flag is there
	return cmd
}
