package cli

import (
	"cmp"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/v1"
)

func tokensCommand() *cobra.Command {
	return group("tokens", "Manage API tokens", `API clients authenticate with a token. An operator token may do everything, a customer token
everything for one customer, and a read-only token may read one customer's data. A reseller token manages several
customers with their accounts and SIP users. An account token controls the calls and conferences of one account.`,
		func(c *connection) []*cobra.Command {
			one := resource[v1.Token]{group: "tokens", one: "token", find: tokenNamed}
			settings, ceiling := tokenTables()
			list := listCommand(c, "List API tokens", "/tokens", nil, "ID NAME ROLE CUSTOMER CREATED EXPIRES ACCOUNT",
				func(v v1.Token) []any {
					customer := cmp.Or(v.CustomerName, v.CustomerID)
					if v.CustomerNames != nil {
						customer = strings.Join(*v.CustomerNames, ", ")
					}
					return []any{v.ID, v.Name, v.Role, customer, v.CreatedAt, v.ExpiresAt, v.AccountName}
				})
			return []*cobra.Command{list, addToken(c, settings), editToken(c, one, settings), tokenCeiling(c, one, ceiling),
				one.removePermanently(c, "Name the token by id or name. Clients that use it are refused at once, and its audio streams end.")}
		})
}

// tokenTables splits the table of tokens, because the ceiling has its own command.
func tokenTables() (settings, ceiling fields.Table) {
	settings, ceiling = fields.Tokens, fields.Tokens
	settings.Fields, ceiling.Fields = nil, nil
	for _, f := range fields.Tokens.Fields {
		if strings.HasPrefix(f.Path, "ceiling.") {
			ceiling.Fields = append(ceiling.Fields, f)
		} else {
			settings.Fields = append(settings.Fields, f)
		}
	}
	return settings, ceiling
}

// tokenNamed is the id of a token that is given by name.
func tokenNamed(t task, name string) (string, error) {
	if isID(name) {
		return name, nil
	}
	return pick(client.List[v1.Token](t, t.node, "/tokens", longPages()), "token", name,
		func(v v1.Token) string { return v.ID }, func(v v1.Token) string { return v.Name })
}

func editToken(c *connection, one resource[v1.Token], settings fields.Table) *cobra.Command {
	var edit v1.TokenEdit
	var expires time.Duration
	cmd := &cobra.Command{Use: "edit TOKEN", Short: "Change the name, expiry or customers of an API token, given by id or name",
		Args: cobra.ExactArgs(1),
		RunE: one.run(c, func(t task, path string) error {
			if t.cmd.Flags().Changed("expires") {
				edit.ExpiresAt = new(time.Now().Add(expires).UTC())
			}
			return sendAndPrint[v1.Token](t, http.MethodPatch, path, edit)
		})}
	cmd.Flags().DurationVar(&expires, "expires", 0, "lifetime from now, such as 720h")
	return editFlags(cmd, settings, &edit)
}

func addToken(c *connection, settings fields.Table) *cobra.Command {
	var in v1.NewToken
	var customers []string
	var expires time.Duration
	cmd := &cobra.Command{Use: "add NAME", Short: "Add an API token and print its secret, once", Args: cobra.ExactArgs(1),
		Example: "  conclave tokens add billing-export --role readonly --customer Demo --expires 8760h\n" +
			"  conclave tokens add reception --role account --account acme-1\n" +
			"  conclave tokens add partner --role reseller --customer Acme --customer Demo",
		RunE: c.run(func(t task) (err error) {
			in.Name = t.args[0]
			switch {
			case in.Role == "reseller":
				in.Customers = given(t, "customer", &customers)
			case len(customers) > 1:
				return errors.New("only a token with --role reseller can have several customers")
			case len(customers) == 1:
				if in.CustomerID, err = t.customer(customers[0]); err != nil {
					return err
				}
			}
			if expires > 0 {
				in.ExpiresAt = time.Now().Add(expires).UTC()
			}
			return sendAndPrint[v1.TokenSecret](t, http.MethodPost, "/tokens", in)
		})}
	f := cmd.Flags()
	f.StringArrayVar(&customers, "customer", nil, "`CUSTOMER` of a customer's or read-only token: id or name; repeat it for a reseller")
	f.DurationVar(&expires, "expires", 0, "lifetime, such as 720h; 0: it never expires")
	return addFlags(cmd, settings, &in)
}

func tokenCeiling(c *connection, one resource[v1.Token], ceiling fields.Table) *cobra.Command {
	edit := v1.TokenEdit{Ceiling: &v1.Ceiling{}}
	cmd := &cobra.Command{Use: "ceiling TOKEN", Short: "Set the highest limits that a reseller may give its accounts", Args: cobra.ExactArgs(1),
		Long:    "Replaces the whole ceiling: a limit without a flag is not bounded. Existing accounts keep their limits.",
		Example: "  conclave tokens ceiling partner --calls-to 49,43 --calls-a-day 50.00 --credit-limit 0",
		RunE: one.run(c, func(t task, path string) error {
			if t.cmd.Flags().Changed("calls-to") && len(edit.Ceiling.To) == 0 {
				return errors.New("--calls-to is empty: list prefixes, or leave the flag out to allow all")
			}
			return sendAndPrint[v1.Token](t, http.MethodPatch, path, edit)
		})}
	editFlags(cmd, ceiling, &edit)
	cmd.Flags().Bool("none", false, "remove the ceiling")
	var limits []string
	for _, f := range ceiling.Fields {
		limits = append(limits, f.Flag)
		cmd.MarkFlagsMutuallyExclusive(f.Flag, "none")
	}
	cmd.MarkFlagsOneRequired(append(limits, "none")...)
	return cmd
}
