package cli

import (
	"cmp"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/v1"
)

func makeCallLink(c *connection) *cobra.Command {
	var in v1.MakeCallLink
	var until string
	cmd := &cobra.Command{Use: "link CUSTOMER TARGET", Short: "Create a link by which visitors call a number, a user or a group from a browser",
		Long: "TARGET is one of the customer's access numbers, users or groups. Anyone who has the link can call it,\n" +
			"at the customer's cost, until the link expires or is revoked.",
		Example: `  conclave office link Acme "+49 89 123450" --name "Acme sales"
  conclave office link Acme bob --until 2027-01-31`,
		Args: cobra.ExactArgs(2),
		RunE: c.run(func(t task) (err error) {
			in.To = t.args[1]
			if in.Until, err = instant("until", until, ""); err != nil {
				return err
			}
			var link v1.CallLink
			if err := client.Send(t, t.node, http.MethodPost, client.Path("customers", t.args[0], "call-links"), in, &link); err != nil {
				return err
			}
			link.URL = cmp.Or(link.URL, strings.TrimSuffix(c.api, "/")+link.Path)
			if t.json {
				return t.one(link)
			}
			t.done("%s", plain(link.URL))
			return nil
		})}
	cmd.Flags().StringVar(&until, "until", "", "`TIME` in UTC at which the link expires, within a year; default: in a year")
	return addFlags(cmd, fields.CallLinks, &in)
}

func listCallLinks(c *connection) *cobra.Command {
	return &cobra.Command{Use: "links CUSTOMER", Short: "List a customer's valid call links", Args: cobra.ExactArgs(1),
		Long: "Their addresses are not stored. Links of earlier releases are not listed.",
		RunE: c.run(func(t task) error {
			links := client.List[v1.ListedCallLink](t, t.node, client.Path("customers", t.args[0], "call-links"), longPages())
			return table(t.printer, links, "ID TO NAME MAX-CALLS PER-ADDRESS CREATED UNTIL", func(l v1.ListedCallLink) []any {
				return []any{l.ID, l.To, l.Name, l.MaxCalls, l.MaxPerAddress, l.CreatedAt, l.Until}
			})
		})}
}

func revokeCallLink(c *connection) *cobra.Command {
	return &cobra.Command{Use: "revoke-link CUSTOMER ID", Short: "Revoke one call link", Args: cobra.ExactArgs(2),
		Long: "conclave office links lists the ids. Active calls are not affected.",
		RunE: c.run(func(t task) error {
			return t.sendAndReport(http.MethodDelete, client.Path("customers", t.args[0], "call-links", t.args[1]), nil,
				"The call link is revoked.")
		})}
}

func revokeCallLinks(c *connection) *cobra.Command {
	return &cobra.Command{Use: "revoke-links CUSTOMER", Short: "Revoke all call links of a customer", Args: cobra.ExactArgs(1),
		Long: "Active calls and the links to rooms are not affected.",
		RunE: c.run(func(t task) error {
			return t.sendAndReport(http.MethodDelete, client.Path("customers", t.args[0], "call-links"), nil,
				"The call links of %s are revoked.", plain(t.args[0]))
		})}
}
