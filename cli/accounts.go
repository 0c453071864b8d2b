package cli

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"

	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store/money"
)

func accountsCommand() *cobra.Command {
	return group("accounts", "Manage accounts and their balances",
		`An account owns rooms and pays for all their participants. Its balance is always the sum of
its ledger, whose entries are never changed. Name an account by its id or name.`,
		func(c *connection) []*cobra.Command {
			one := resource[v1.Account]{group: "accounts", one: "account"}
			return append(spreadsheets(c, "accounts", "accounts", "accounts",
				"  name,customer,tariff,credit limit,balance\n  acme-1,Acme,Standard,50.00,120.00\n\n"+
					"A balance is the first ledger entry of a new account. It never changes an account that exists."),
				listAccounts(c), one.show(c), addAccount(c), editAccount(c), one.block(c, "conclave accounts edit %q --blocked=false"),
				one.remove(c, `An account cannot be removed while it has a balance, active calls, rooms, SIP users, numbers
or callbacks. Its ledger and its usage records are kept, with its name.`), one.restore(c), ledger(c), listPrices(c),

				entryCommand(c, "top-up", "top-ups", "Add money", `conclave accounts top-up conf1234 50.00 --reason "invoice 2026-0017"`),
				entryCommand(c, "refund", "refunds", "Pay money back", `conclave accounts refund conf1234 20.00 --reason "contract ended"`),
				entryCommand(c, "adjust", "adjustments", "Credit or debit an account to correct its balance",
					`conclave accounts adjust conf1234 --reason "charged twice" 0.90
  conclave accounts adjust conf1234 --reason "paid back" -- -20.00     (two dashes before an amount below zero)`))
		})
}

func listAccounts(c *connection) *cobra.Command {
	limit, removed := 0, false
	cmd := &cobra.Command{Use: "list", Short: "List accounts", Args: cobra.NoArgs,
		RunE: c.run(func(t task) error {
			return table(t.printer, limited[v1.Account](t, "/accounts", query{pages(removed)}, limit), "ID NAME BALANCE CREDIT RESERVED FUNDS CURRENCY BLOCKED CUSTOMER",
				func(a v1.Account) []any {
					return []any{a.ID, a.Name, a.Balance, a.CreditLimit, a.Reserved, a.Funds, a.Currency, a.Blocked, cmp.Or(a.CustomerName, a.CustomerID)}
				})
		})}
	cmd.Flags().IntVar(&limit, "limit", 0, "maximum number to list; 0: all")
	addRemoved(cmd, &removed)
	return cmd
}

// withDefaultInWords replaces an empty list of destinations with its meaning.
func withDefaultInWords(calls v1.AccountCalls) v1.AccountCalls {
	switch {
	case len(calls.To) > 0:
	case calls.Domestic == "": // from a node of 0.2.0
		calls.To = []string{"the calling code of the node's country, if it has one"}
	case calls.Domestic == v1.NoCountry:
		calls.To = []string{"none: set the node's country, or use accounts edit --calls-to"}
	default:
		calls.To = []string{"domestic numbers (" + calls.Domestic + "), except premium-rate ones"}
	}
	calls.Domestic = ""
	return calls
}

// amountFlag is a decimal amount of money.
type amountFlag struct{ *money.Amount }

func (a amountFlag) Set(text string) error { return a.UnmarshalText([]byte(text)) }
func (a amountFlag) Type() string          { return "AMOUNT" }

func addAccount(c *connection) *cobra.Command {
	var in v1.NewAccount
	cmd := &cobra.Command{Use: "add NAME", Short: "Add an account", Args: cobra.ExactArgs(1),
		Example: "  conclave accounts add conf5678 --customer Demo --tariff \"Demo conferencing\" --balance 50.00",
		RunE: c.run(func(t task) (err error) {
			in.Name = t.args[0]
			if in.CustomerID, err = t.customer(in.CustomerID); err != nil {
				return err
			}
			return sendAndPrint[v1.Account](t, http.MethodPost, "/accounts", in)
		})}
	addFlags(cmd, fields.Accounts, &in)
	_, _ = cmd.MarkFlagRequired("customer"), cmd.MarkFlagRequired("tariff") // the flags are there
	return cmd
}

func editAccount(c *connection) *cobra.Command {
	var edit v1.AccountLimits
	cmd := &cobra.Command{Use: "edit ACCOUNT", Short: "Change an account's name, limits or tariff, or block it", Args: cobra.ExactArgs(1),
		Long: "Changes only the properties whose flags are given. To change the balance, use top-up or adjust.",
		Example: `  conclave accounts edit conf1234 --credit-limit 20.00
  conclave accounts edit conf1234 --low-balance 10.00
  conclave accounts edit conf1234 --offline-credit 5.00
  conclave accounts edit conf1234 --blocked
  conclave accounts edit conf1234 --calls-to 49,43 --calls-a-day 50.00`,
		RunE: c.run(func(t task) error {
			return sendAndPrint[v1.Account](t, http.MethodPatch, client.Path("accounts", t.args[0]), edit)
		})}
	return editFlags(cmd, fields.Accounts, &edit)
}

func ledger(c *connection) *cobra.Command {
	var limit int
	var newest bool
	cmd := &cobra.Command{Use: "ledger ACCOUNT", Short: "List the entries that make up an account's balance", Args: cobra.ExactArgs(1),
		Example: "  conclave accounts ledger conf1234 --newest --limit 20",
		RunE: c.run(func(t task) error {
			q := newQuery()
			q.addBool("newest", newest)
			list := limited[v1.LedgerEntry](t, client.Path("accounts", t.args[0], "entries"), q, limit)
			return table(t.printer, list, "AT KIND AMOUNT BALANCE CURRENCY AUTHOR REASON RECORD", func(e v1.LedgerEntry) []any {
				return []any{e.At, e.Kind, e.Amount, e.Balance, e.Currency, e.Author, strings.TrimSpace(e.Reason + " " + e.Parties), e.XDRID}
			})
		})}
	cmd.Flags().BoolVar(&newest, "newest", false, "list the newest first")
	cmd.Flags().IntVar(&limit, "limit", 0, "maximum number to list; 0: all")
	return cmd
}

// entryCommand makes the commands that add to a ledger.
func entryCommand(c *connection, verb, path, short, example string) *cobra.Command {
	var in v1.NewEntry
	cmd := &cobra.Command{Use: verb + " ACCOUNT AMOUNT", Short: short, Args: cobra.ExactArgs(2),
		Long: short + `, in the account's currency.

An interrupted request may have been carried out. To repeat it without posting the entry
twice, give the id of the first attempt.`,
		Example: "  " + example,
		RunE: c.run(func(t task) error {
			if err := in.Amount.UnmarshalText([]byte(t.args[1])); err != nil {
				return fmt.Errorf("amount: %w", err)
			}
			if in.ID == "" {
				id, err := uuid.NewV7()
				if err != nil {
					return fmt.Errorf("generate an id: %w", err)
				}
				in.ID = id.String()
			} else if uuid.Validate(in.ID) != nil {
				return fmt.Errorf("--id %q is not a UUID; make one with uuidgen or cat /proc/sys/kernel/random/uuid, or leave --id out", in.ID)
			}
			var e v1.LedgerEntry
			if err := client.Send(t, t.node, http.MethodPost, client.Path("accounts", t.args[0], path), in, &e); err != nil {
				if client.MayHaveWorked(err) {
					return fmt.Errorf("%w\n(to send it again, add --id %s)", err, in.ID)
				}
				return err
			}
			return t.one(e)
		})}
	cmd.Flags().StringVar(&in.Reason, "reason", "", "reason for the entry; required for an adjustment")
	cmd.Flags().StringVar(&in.Currency, "currency", "", "if given, it must be the account's currency")
	cmd.Flags().StringVar(&in.ID, "id", "", "`UUID` of the entry (idempotency key): repeating an id posts no second entry")
	return cmd
}
