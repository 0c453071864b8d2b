package cli

import (
	"net/http"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/v1"
)

func addSIPUser(c *connection) *cobra.Command {
	var in v1.NewSIPUser
	cmd := &cobra.Command{Use: "add USERNAME", Short: "Add a SIP user and print its generated password, once", Args: cobra.ExactArgs(1),
		Long:    "With a customer's token, the username gets the customer's suffix, unless the customer has a SIP domain.",
		Example: `  conclave users add bob --account conf1234 --name "Bob Miller" --extension 102`,
		RunE: c.run(func(t task) error {
			in.Username = t.args[0]
			return sendAndPrint[v1.PhoneSettings](t, http.MethodPost, "/sip-users", in)
		})}
	addFlags(cmd, fields.SIPUsers, &in)
	_ = cmd.MarkFlagRequired("account") // the flag is there
	return cmd
}

func resetSIPPassword(c *connection) *cobra.Command {
	return &cobra.Command{Use: "reset-password USERNAME", Short: "Generate a new password for a SIP user and print it, once",
		Long: "Its devices have their own passwords, and keep working; see conclave devices remove.",
		Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			return sendAndPrint[v1.PhoneSettings](t, http.MethodPost, client.Path("sip-users", t.args[0], "password"), nil)
		})}
}
