package cli

import (
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/v1"
)

func peopleCommand() *cobra.Command {
	return group("people", "Manage the people who sign in to the portal",
		`People sign in to the portal with their e-mail address and a password, or through an OpenID Connect
provider. An operator may do everything, a customer's manager everything for one customer, and a
read-only person may read that customer's data. A member has only its own meetings and its phone, and
a receptionist also the switchboard. PERSON is an e-mail address or an id.`,
		func(c *connection) []*cobra.Command {
			list := listCommand(c, "List people", "/people", longPages(), "EMAIL NAME ROLE CUSTOMER PASSWORD PROVIDER CREATED",
				func(v v1.Person) []any {
					return []any{v.Email, v.Name, v.Role, v.CustomerID, v.Password, v.Provider, v.CreatedAt}
				})
			show := &cobra.Command{Use: "show PERSON", Short: "Show a person and their sign-in methods", Args: cobra.ExactArgs(1),
				RunE: c.run(func(t task) error {
					return getAndPrint[v1.Person](t, client.Path("people", t.args[0]))
				})}
			remove := &cobra.Command{Use: "remove PERSON", Short: "Remove a person, and end their sessions", Args: cobra.ExactArgs(1),
				Long: "The person's rooms get new access codes. To keep a room's invitations valid, hand it over first: conclave rooms owner",
				RunE: c.run(func(t task) error {
					return t.sendAndReport(http.MethodDelete, client.Path("people", t.args[0]), nil, "removed %s", t.args[0])
				})}
			choose := &cobra.Command{Use: "password PERSON", Short: "Set a person's password, and end all their sessions", Args: cobra.ExactArgs(1),
				Long: "Prompts for the password, or reads it from standard input. Only a hash of it is stored.",
				RunE: c.run(func(t task) error {
					text, err := password(t.cmd.InOrStdin(), t.cmd.ErrOrStderr())
					if err != nil {
						return err
					}
					return t.changePerson(v1.EditPerson{Password: &text})
				})}
			return []*cobra.Command{list, show, addPerson(c), invitePerson(c), editPerson(c), choose, remove}
		})
}

func (t task) changePerson(e v1.EditPerson) error {
	return sendAndPrint[v1.Person](t, http.MethodPatch, client.Path("people", t.args[0]), e)
}

func addPerson(c *connection) *cobra.Command {
	var in v1.NewPerson
	cmd := &cobra.Command{Use: "add EMAIL", Short: "Add a person who may sign in", Args: cobra.ExactArgs(1),
		Long:    "Afterwards, create a link with which the person chooses a password: conclave people invite EMAIL",
		Example: "  conclave people add ann@example.com --name \"Ann Lee\" --customer Demo\n  conclave people add carl@example.com --role operator",
		RunE: c.run(func(t task) (err error) {
			in.Email = t.args[0]
			if in.CustomerID, err = t.customer(in.CustomerID); err != nil {
				return err
			}
			return sendAndPrint[v1.Person](t, http.MethodPost, "/people", in)
		})}
	return addFlags(cmd, fields.People, &in)
}

func invitePerson(c *connection) *cobra.Command {
	var in v1.InvitePerson
	cmd := &cobra.Command{Use: "invite PERSON", Short: "Create a link with which a person chooses a password", Args: cobra.ExactArgs(1),
		Long: "The link works once, expires after a week, and replaces any earlier one.",
		RunE: c.run(func(t task) error {
			var v v1.PersonLink
			if err := client.Send(t, t.node, http.MethodPost, client.Path("people", t.args[0], "invitation"), in, &v); err != nil {
				return err
			}
			if strings.HasPrefix(v.Link, "/") { // the node does not know where people reach it
				v.Link = strings.TrimSuffix(c.api, "/") + v.Link
			}
			return t.one(v)
		})}
	cmd.Flags().BoolVar(&in.Mail, "mail", false, "send it to the person's e-mail address, too")
	return cmd
}

func editPerson(c *connection) *cobra.Command {
	var edit v1.EditPerson
	var lost, disconnect bool
	cmd := &cobra.Command{Use: "edit PERSON", Short: "Change a person's name, e-mail address, role or customer", Args: cobra.ExactArgs(1),
		Long:    "Changing the role, customer or SIP user signs the person out.",
		Example: "  conclave people edit ann@example.com --role readonly",
		RunE: c.run(func(t task) (err error) {
			if edit.CustomerID != nil {
				if *edit.CustomerID, err = t.customer(*edit.CustomerID); err != nil {
					return err
				}
			}
			edit.Authenticator, edit.Provider = given(t, "lost-authenticator", new(!lost)), given(t, "disconnect", new(!disconnect))
			return t.changePerson(edit)
		})}
	f := cmd.Flags()
	f.BoolVar(&lost, "lost-authenticator", false, "remove the person's authenticator, so that sign-in needs no one-time code")
	f.BoolVar(&disconnect, "disconnect", false, "unlink the person from the OpenID Connect provider, and end their sessions")
	editFlags(cmd, fields.People, &edit)
	f.Lookup("role").DefValue = "" // only a new person has a default role
	return cmd
}
