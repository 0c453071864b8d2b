package cli

import (
	"cmp"
	"errors"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

func customersCommand() *cobra.Command {
	return group("customers", "Manage customers", "A customer (tenant) groups accounts. No customer can see or reach another's data.",
		func(c *connection) []*cobra.Command {
			removed := false
			list := &cobra.Command{Use: "list", Short: "List customers", Args: cobra.NoArgs,
				RunE: c.run(func(t task) error {
					return table(t.printer, client.List[v1.Customer](t, t.node, "/customers", pages(removed)), "ID NAME CREATED REMOVED BLOCKED-BY",
						func(v v1.Customer) []any { return []any{v.ID, v.Name, v.CreatedAt, v.RemovedAt, v.BlockedBy} })
				})}
			addRemoved(list, &removed)
			add := &cobra.Command{Use: "add NAME", Short: "Add a customer", Args: cobra.ExactArgs(1),
				RunE: c.run(func(t task) error {
					return sendAndPrint[v1.Customer](t, http.MethodPost, "/customers", v1.NewCustomer{Name: t.args[0]})
				})}
			one := resource[v1.Customer]{group: "customers", one: "customer"}
			return append(spreadsheets(c, "customers", "customers", "customers", "  name\n  Acme"), list, one.show(c), add, one.edit(c),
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
				list, one.show(c), addNumber(c), editNumber(c),
				one.removePermanently(c, `Active calls are not affected. The last number through which rooms are reached by their codes
cannot be removed: add another one with its code space first, or remove the rooms.`))
		})
}

const showsWithheldUsage = "let its customer read withheld numbers in the records, as for a toll-free number"

func addNumber(c *connection) *cobra.Command {
	var in v1.NewAccessNumber
	var forward v1.Forwarding
	cmd := &cobra.Command{Use: "add NUMBER", Short: "Add an access number", Args: cobra.ExactArgs(1),
		Example: "  conclave numbers add 498912345678 --code-space 18665552637\n" +
			"  conclave numbers add 498912345679 --room \"Demo room\"\n" +
			"  conclave numbers add 498912345670 --forward sip:100@pbx.example.com --account conf1234",
		RunE: c.run(func(t task) (err error) {
			in.Number = t.args[0]
			if in.CustomerID, err = t.customer(in.CustomerID); err != nil {
				return err
			}
			if in.RoomID != "" {
				if in.RoomID, err = t.room(in.RoomID); err != nil {
					return err
				}
			}
			if forward.Contact != "" {
				in.Forwarding = &forward
			}
			return sendAndPrint[v1.AccessNumber](t, http.MethodPost, "/numbers", in)
		})}
	f := cmd.Flags()
	f.StringVar(&in.CodeSpace, "code-space", "", "code space whose access codes it accepts; default: one of its own")
	f.StringVar(&in.RoomID, "room", "", "dedicated `ROOM`, by id or name: callers join as guests without a code")
	f.StringVar(&in.CustomerID, "customer", "", "restrict it to the rooms of this `CUSTOMER`: id or name")
	f.StringVar(&in.Language, "language", "en", "language of the prompts")
	f.StringSliceVar(&in.Languages, "languages", nil, "`LANGUAGES` that callers choose from with the keys 1, 2 and so on, such as en,de,es")
	f.BoolVar(&in.EarlyMedia, "early-media", false, "play prompts and collect the code as early media; the call is answered, and "+
		"callers pay, from the room on")
	f.BoolVar(&in.ShowsWithheld, "shows-withheld", false, showsWithheldUsage)
	f.BoolVar(&in.Callback, "callback", false, "do not answer calls, but call the callers back: see conclave callbacks")
	f.StringVar(&in.ApplicationID, "application", "", "route its calls to this `APPLICATION`, by id or name: see conclave applications")
	forwardingFlags(cmd, &forward)
	return cmd
}

func forwardingFlags(cmd *cobra.Command, forward *v1.Forwarding) {
	f := cmd.Flags()
	f.StringVar(&forward.Contact, "forward", "", "forward its calls to this `SIP-URI` or phone number")
	f.StringVar(&forward.Account, "account", "", "with --forward: the `ACCOUNT` that pays, by id or name")
	f.StringSliceVar(&forward.Trusted, "trust", nil, "with --forward: `NETWORKS` and host names that the phone may redirect calls to")
	f.BoolVar(&forward.Elsewhere, "elsewhere", false, "with --forward: follow redirects to telephone numbers, at the account's cost")
	cmd.MarkFlagsRequiredTogether("forward", "account")
}

func editNumber(c *connection) *cobra.Command {
	var number, space, room, customer, language, application, leadsTo string
	var languages []string
	var forward v1.Forwarding
	var early, withheld bool
	cmd := &cobra.Command{Use: "edit NUMBER", Short: "Change an access number", Args: cobra.ExactArgs(1),
		Long:    "Changes only the properties whose flags are given. Active calls are not affected.",
		Example: "  conclave numbers edit \"+49 89 12345678\" --language de\n  conclave numbers edit 498912345679 --room \"\"",
		RunE: c.run(func(t task) error {
			edit := v1.AccessNumberEdit{Number: given(t, "number", &number), CodeSpace: given(t, "code-space", &space),
				RoomID: given(t, "room", &room), CustomerID: given(t, "customer", &customer), Language: given(t, "language", &language),
				Languages: given(t, "languages", &languages), EarlyMedia: given(t, "early-media", &early),
				ApplicationID: given(t, "application", &application), Application: given(t, "leads-to", &leadsTo),
				ShowsWithheld: given(t, "shows-withheld", &withheld)}
			switch {
			case given(t, "forward", &forward) != nil:
				edit.Forwarding = &forward
			case len(forward.Trusted) > 0 || forward.Elsewhere:
				return errors.New("--trust and --elsewhere need --forward and --account")
			}
			return sendAndPrint[v1.AccessNumber](t, http.MethodPatch, client.Path("numbers", t.args[0]), edit)
		})}
	f := cmd.Flags()
	f.StringVar(&number, "number", "", "new number")
	f.StringVar(&space, "code-space", "", "code space whose access codes it accepts")
	f.StringVar(&room, "room", "", "dedicated `ROOM`, by id or name; \"\": callers are asked for a code")
	f.StringVar(&customer, "customer", "", "restrict it to the rooms of this `CUSTOMER`: id or name; \"\": all customers")
	f.StringVar(&language, "language", "", "language of the prompts")
	f.StringVar(&application, "application", "", "route its calls to this `APPLICATION`, by id or name")
	f.StringSliceVar(&languages, "languages", nil, "`LANGUAGES` that callers choose from, such as en,de; \"\": no language menu")
	f.BoolVar(&early, "early-media", false, "use early media until the room: the call is answered, and callers pay, from then on")
	f.BoolVar(&withheld, "shows-withheld", false, showsWithheldUsage)
	f.StringVar(&leadsTo, "leads-to", "", "new `KIND` of destination: conference, callback, forward (--forward) or program (--application)")
	forwardingFlags(cmd, &forward)
	return cmd
}
