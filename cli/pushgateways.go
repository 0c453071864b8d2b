package cli

import (
	"net/http"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/v1"
)

func pushGatewaysCommand() *cobra.Command {
	return group("push-gateways", "Manage the servers that wake mobile apps",
		"When a sleeping app is called, a node sends a signed request to the push gateway of the app's publisher (RFC 8599).",
		func(c *connection) []*cobra.Command {
			list := listCommand(c, "List push gateways", "/push-gateways", nil, "NAME PROVIDER APP URL",
				func(v v1.PushGateway) []any { return []any{v.Name, v.Provider, v.App, v.URL} })
			one := resource[v1.PushGateway]{group: "push-gateways", one: "gateway"}
			return []*cobra.Command{list, putPushGateway(c, one), one.removePermanently(c, "Its apps then ring only while they are awake.")}
		})
}

func putPushGateway(c *connection, one resource[v1.PushGateway]) *cobra.Command {
	var in v1.PutPushGateway
	var ownSecret bool
	cmd := &cobra.Command{Use: "set NAME URL", Short: "Add or replace a push gateway", Args: cobra.ExactArgs(2),
		Long:    "A new gateway gets a secret, which is printed once. An existing one keeps its secret.",
		Example: "  conclave push-gateways set ios https://push.example.com/conclave --provider apns --app ABCD1234.com.example.phone",
		RunE: c.run(func(t task) (err error) {
			in.URL = t.args[1]
			if ownSecret {
				in.Secret, err = readSecret(t.cmd.InOrStdin(), t.cmd.ErrOrStderr(), "secret")
			}
			if err != nil {
				return err
			}
			return one.change(t, http.MethodPut, in)
		})}
	addFlags(cmd, fields.PushGateways, &in)
	cmd.Flags().BoolVar(&ownSecret, "secret", false, "prompt for a secret, or read it from standard input")
	_ = cmd.MarkFlagRequired("provider") // the flag is there
	return cmd
}
