package cli

import (
	"net/http"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/fields"
	v1 "github.com/conclave-voice/conclave/api/v1"
)

func addCustomer(c *connection) *cobra.Command {
	var in v1.NewCustomer
	cmd := &cobra.Command{Use: "add NAME", Short: "Add a customer", Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			in.Name = t.args[0]
			return sendAndPrint[v1.Customer](t, http.MethodPost, "/customers", in)
		})}
	addFlags(cmd, fields.Customers, &in)
	return cmd
}

func editCustomer(c *connection, one resource[v1.Customer]) *cobra.Command {
	var edit v1.CustomerEdit
	cmd := &cobra.Command{Use: "edit CUSTOMER", Short: "Change a customer's name or SIP domain", Args: cobra.ExactArgs(1),
		Example: "  conclave customers edit Acme --domain acme.example.com",
		RunE:    c.run(func(t task) error { return one.change(t, http.MethodPatch, edit) })}
	return editFlags(cmd, fields.Customers, &edit)
}
