package cli

import (
	"cmp"
	"errors"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/v1"
)

func customersCommand() *cobra.Command {
	return group("customers", "Manage customers", "A customer (tenant) groups accounts. No customer can see or reach another's data.",
		func(c *connection) []*cobra.Command {
			removed := false
			list := &cobra.Command{Use: "list", Short: "List customers", Args: cobra.NoArgs,
				RunE: c.run(func(t task) error {
					return table(t.printer, client.List[v1.Customer](t, t.node, "/customers", pages(removed)),
						"ID NAME CREATED REMOVED BLOCKED-BY DOMAIN",
						func(v v1.Customer) []any { return []any{v.ID, v.Name, v.CreatedAt, v.RemovedAt, v.BlockedBy, v.Domain} })
				})}
			addRemoved(list, &removed)
			one := resource[v1.Customer]{group: "customers", one: "customer"}
			return append(spreadsheets(c, "customers", "customers", "customers", "  name\n  Acme"), list, one.show(c),
				addCustomer(c), editCustomer(c, one),
				one.remove(c, `A customer cannot be removed while it has accounts, access numbers, people, tokens or webhooks: remove
these first. Usage records, ledgers and history are kept, with their names.`), one.restore(c),
				one.block(c, "conclave customers unblock %q"), one.unblock(c, "Accounts that are blocked on their own stay so."))
		})
}

func numbersCommand() *cobra.Command {
	return group("numbers", "Manage access numbers",
		`An access number is a number that callers dial (a DID). Numbers in the same code space accept
the same access codes.`,
		func(c *connection) []*cobra.Command {
			list := listCommand(c, "List access numbers", "/numbers", longPages(),
				"ID NUMBER CODE-SPACE ROOM CUSTOMER LANGUAGE LEADS-TO",
				func(v v1.AccessNumber) []any {
					leadsTo := v.Application
					if v.Forwarding != nil {
						leadsTo = v.Forwarding.Contact
					}
					return []any{v.ID, v.Number, v.CodeSpace, cmp.Or(v.RoomName, v.RoomID), cmp.Or(v.CustomerName, v.CustomerID),
						v.Language, leadsTo}
				})
			one := resource[v1.AccessNumber]{group: "numbers", one: "number"}
			return append(spreadsheets(c, "numbers", "numbers", "access numbers",
				"  number,code space,customer,language\n  +49 89 1234567,acme,Acme,de"),
				list, one.show(c), addNumber(c), editNumber(c), routeNumber(c),
				one.removePermanently(c, `Active calls are not affected. The last number through which rooms are reached by their codes
cannot be removed: add another one with its code space first, or remove the rooms.`))
		})
}

func addNumber(c *connection) *cobra.Command {
	var in v1.NewAccessNumber
	cmd := &cobra.Command{Use: "add NUMBER", Short: "Add an access number, or a block of them", Args: cobra.ExactArgs(1),
		Long: `A block, such as "+49 89 55502 00-99" or +49895550210..25, adds each of its numbers with the same settings.
They are listed one by one. The commands edit and remove take one of them, or a block.`,
		Example: "  conclave numbers add 498912345678 --code-space 18665552637\n" +
			"  conclave numbers add 498912345679 --room \"Demo room\"\n" +
			"  conclave numbers add 498912345671 --account conf1234   # its customer chooses the destination\n" +
			"  conclave numbers add 498912345670 --forward sip:100@pbx.example.com --account conf1234",
		RunE: c.run(func(t task) (err error) {
			in.Number = t.args[0]
			if in.Forwarding, err = forwardingOfFlags(in.Forwarding); err != nil {
				return err
			}
			if in.CustomerID, err = t.customer(in.CustomerID); err != nil {
				return err
			}
			if in.RoomID != "" {
				if in.RoomID, err = t.room(in.RoomID); err != nil {
					return err
				}
			}
			return sendAndPrint[v1.AccessNumber](t, http.MethodPost, "/numbers", in)
		})}
	addFlags(cmd, fields.Numbers, &in)
	return cmd
}

func editNumber(c *connection) *cobra.Command {
	var edit v1.AccessNumberEdit
	cmd := &cobra.Command{Use: "edit NUMBER", Short: "Change an access number", Args: cobra.ExactArgs(1),
		Long:    "Changes only the properties whose flags are given. Active calls are not affected.",
		Example: "  conclave numbers edit \"+49 89 12345678\" --language de\n  conclave numbers edit 498912345679 --room \"\"",
		RunE: c.run(func(t task) (err error) {
			if edit.Forwarding, err = forwardingOfFlags(edit.Forwarding); err != nil {
				return err
			}
			if kind := edit.Application; kind != nil && *kind == "application" {
				*kind = "program" // the API's word
			}
			return sendAndPrint[v1.AccessNumber](t, http.MethodPatch, client.Path("numbers", t.args[0]), edit)
		})}
	editFlags(cmd, fields.Numbers, &edit)
	cmd.Flag("language").DefValue = "" // only a new number has a default
	return cmd
}

// forwardingOfFlags returns nil if none of its flags is given.
func forwardingOfFlags(f *v1.Forwarding) (*v1.Forwarding, error) {
	switch {
	case f == nil || f.Account != "":
		return f, nil
	case f.Contact != "" || len(f.Trusted) > 0 || f.Elsewhere:
		return nil, errors.New("--forward, --trust and --elsewhere need --account")
	}
	return nil, nil
}

func routeNumber(c *connection) *cobra.Command {
	var to v1.PutNumberDestination
	cmd := &cobra.Command{Use: "route NUMBER", Short: "Lead a customer's number to a user, a group or a room", Args: cobra.ExactArgs(1),
		Long:    "A customer's manager may do this too. The account that pays for the number stays the same.",
		Example: `  conclave numbers route "+49 89 12345671" --group hotline`,
		RunE: c.run(func(t task) error {
			return sendAndPrint[v1.AccessNumber](t, http.MethodPut, client.Path("numbers", t.args[0], "destination"), to)
		})}
	cmd.Flags().StringVar(&to.User, "user", "", "a SIP `USER`, by name or extension")
	cmd.Flags().StringVar(&to.Group, "group", "", "a ring `GROUP`, a queue, opening hours or a menu, by name or extension")
	cmd.Flags().StringVar(&to.Room, "room", "", "a `ROOM` of the number's account, by id or name: callers join without a code")
	cmd.Flags().BoolVar(&to.None, "none", false, "refuse its calls")
	cmd.Flags().BoolVar(&to.CallerID, "caller-id", false, "also make it the caller ID of its account")
	cmd.MarkFlagsOneRequired("user", "group", "room", "none")
	cmd.MarkFlagsMutuallyExclusive("user", "group", "room", "none")
	return cmd
}
