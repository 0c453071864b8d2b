package cli

import (
	"net/http"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/fields"
	v1 "github.com/conclave-voice/conclave/api/v1"
)

func contactsCommand() *cobra.Command {
	return group("contacts", "Manage the customers' phone books",
		"Contacts are on provisioned phones and in the softphone. Phones show a contact's name when it calls.",
		func(c *connection) []*cobra.Command {
			var in v1.AddContact
			add := &cobra.Command{Use: "add NAME", Short: "Add a contact", Args: cobra.ExactArgs(1),
				Example: `  conclave contacts add "Dora Diaz" --customer Acme --number "+49 40 5551234"`,
				RunE: c.run(func(t task) error {
					in.Name = t.args[0]
					return sendAndPrint[v1.Contact](t, http.MethodPost, "/contacts", in)
				})}
			one := resource[v1.Contact]{group: "contacts", one: "contact"}
			list := searchEntries(c, "List contacts", "/contacts", "ID NAME COMPANY NUMBER MOBILE",
				func(v v1.Contact) []any { return []any{v.ID, v.Name, v.Company, v.Number, v.Mobile} })
			return append(spreadsheets(c, "contacts", "contacts", "contacts", "  name,company,number\n  Dora Diaz,Diaz Ltd,+49 40 5551234"),
				list, addFlags(add, fields.Contacts, &in), editEntry(c, one, fields.Contacts, new(v1.EditContact)),
				one.removePermanently(c, byListedID))
		})
}

func blockedCallersCommand() *cobra.Command {
	return group("blocked-callers", "Manage the callers that customers refuse",
		"A blocked caller is declined at all numbers of the customer, before anything rings or is charged.",
		func(c *connection) []*cobra.Command {
			var in v1.AddBlockedCaller
			add := &cobra.Command{Use: "add NUMBER", Short: "Block a caller", Args: cobra.ExactArgs(1),
				Long:    "NUMBER is a number, a prefix that ends in *, or anonymous. A withheld number matches only anonymous.",
				Example: `  conclave blocked-callers add "+49 900*" --customer Acme`,
				RunE: c.run(func(t task) error {
					in.Number = t.args[0]
					return sendAndPrint[v1.BlockedCaller](t, http.MethodPost, "/blocked-callers", in)
				})}
			one := resource[v1.BlockedCaller]{group: "blocked-callers", one: "entry"}
			list := searchEntries(c, "List blocked callers", "/blocked-callers", "ID NUMBER NOTE",
				func(v v1.BlockedCaller) []any { return []any{v.ID, v.Number, v.Note} })
			return []*cobra.Command{list, addFlags(add, fields.BlockedCallers, &in),
				editEntry(c, one, fields.BlockedCallers, new(v1.EditBlockedCaller)), one.removePermanently(c, byListedID)}
		})
}

const byListedID = "The argument is the id that the command list shows."

func searchEntries[T any](c *connection, short, path, columns string, row func(T) []any) *cobra.Command {
	var customer, search string
	cmd := &cobra.Command{Use: "list", Short: short, Args: cobra.NoArgs,
		RunE: c.run(func(t task) error {
			id, err := t.customer(customer)
			if err != nil {
				return err
			}
			q := longPages()
			q.Set("customer", id)
			q.Set("search", search)
			return table(t.printer, client.List[T](t, t.node, path, q), columns, row)
		})}
	cmd.Flags().StringVar(&customer, "customer", "", "only those of this `CUSTOMER`: id or name")
	cmd.Flags().StringVar(&search, "search", "", "only those that contain this `TEXT` or number")
	return cmd
}

func editEntry[T any](c *connection, one resource[T], of fields.Table, request any) *cobra.Command {
	return editFlags(&cobra.Command{Use: "edit " + one.argument(), Short: "Change " + article(one.one), Long: byListedID,
		Args: cobra.ExactArgs(1), RunE: c.run(func(t task) error { return one.change(t, http.MethodPatch, request) })}, of, request)
}
