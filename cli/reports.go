package cli

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

// reportFlags select a report's month, and the file for its export.
type reportFlags struct{ month, zone, file string }

func (f *reportFlags) flags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.month, "month", "", "the `MONTH`, such as 2026-03; default: the current one")
	cmd.Flags().StringVar(&f.zone, "zone", "", "time `ZONE` in which months begin and end, such as Europe/Berlin; default: UTC")
	cmd.Flags().StringVar(&f.file, "file", "", "export to this new `FILE`, whose name ends in .csv or .xlsx")
}

func (f *reportFlags) query() query {
	q := newQuery()
	q.add("month", f.month)
	q.add("zone", f.zone)
	return q
}

// export writes the report at path to the file.
func (f *reportFlags) export(t task, path string, q query) error {
	format := strings.ToLower(strings.TrimPrefix(filepath.Ext(f.file), "."))
	if format != "csv" && format != "xlsx" {
		return fmt.Errorf("--file %s: end the name in .csv or .xlsx", f.file)
	}
	q.add("format", format)
	var content bytes.Buffer
	if err := t.node.Stream(t, path+"/export", q.Values, &content); err != nil {
		return err
	}
	file, err := os.OpenFile(f.file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, os.ErrExist) {
		return fmt.Errorf("--file %s already exists: choose another name", f.file)
	} else if err != nil {
		return fmt.Errorf("--file: %w", err)
	}
	_, err = content.WriteTo(file)
	if err = errors.Join(err, file.Close()); err != nil {
		return errors.Join(fmt.Errorf("--file: %w", err), os.Remove(f.file))
	}
	t.done("Wrote %s.", f.file)
	return nil
}

func showStatement(c *connection) *cobra.Command {
	var report reportFlags
	var account string
	cmd := &cobra.Command{Use: "statement [CUSTOMER]", Short: "Show or export a monthly statement", Args: cobra.MaximumNArgs(1),
		Long: `Shows each account's opening balance, top-ups, charges by service, corrections, refunds,
adjustments and closing balance. AMOUNT is rounded to the currency's usual digits, and a line
"rounding" makes that column add up. EXACT has the ledger's digits.`,
		Example: `  conclave billing statement Acme --month 2026-03 --zone Europe/Berlin
  conclave billing statement --account acme-1 --month 2026-03 --file march.xlsx`,
		RunE: c.run(func(t task) error {
			if (len(t.args) == 0) == (account == "") {
				return errors.New("name either a customer, or an account with --account")
			}
			path := client.Path("accounts", account, "statement")
			if account == "" {
				path = client.Path("customers", t.args[0], "statement")
			}
			if report.file != "" {
				return report.export(t, path, report.query())
			}
			s, err := client.Get[v1.Statement](t, t.node, path, report.query().Values)
			if err != nil {
				return err
			}
			if t.json {
				return t.one(s)
			}
			return printStatement(t.printer, s)
		})}
	report.flags(cmd)
	cmd.Flags().StringVar(&account, "account", "", "only this `ACCOUNT`: id or name")
	return cmd
}

func printStatement(p printer, s v1.Statement) error {
	p.done("Statement of %s for %s (%s), as of %s", plain(s.CustomerName), s.Month, s.Zone, clock(s.AsOf))
	if s.AsOf.Before(s.To) {
		p.done("Preliminary: the month has not ended.")
	}
	if s.LateRecords > 0 {
		p.done("Usage records that arrived after the month's end: %d", s.LateRecords)
	}
	var rows [][]any
	add := func(name string, part v1.StatementSummary) {
		for _, l := range part.Lines {
			rows = append(rows, []any{name, strings.TrimSpace(l.Kind + " " + l.Service), l.Count, l.Rounded.Fixed(part.Digits),
				l.Amount.Fixed(part.Digits), part.Currency})
		}
	}
	for _, a := range s.Accounts {
		add(a.AccountName, a.StatementSummary)
	}
	if len(s.Accounts) > len(s.Totals) {
		for _, total := range s.Totals {
			add("(total)", total)
		}
	}
	p.done("")
	return table(p, each(rows), "ACCOUNT LINE ENTRIES AMOUNT EXACT CURRENCY", func(row []any) []any { return row })
}

func listRevenue(c *connection) *cobra.Command {
	var report reportFlags
	var customer, by string
	var months int
	cmd := &cobra.Command{Use: "revenue", Short: "Show or export revenue, carrier cost and margin", Args: cobra.NoArgs,
		Long: `Sums the usage records that ended in each month, after their corrections. There is no margin where
carriers charge in another currency. UNPRICED counts the calls whose carrier had no price.`,
		Example: `  conclave billing revenue --month 2026-03
  conclave billing revenue --months 12 --by month --file year.csv`,
		RunE: c.run(func(t task) error {
			q := report.query()
			if err := q.addCustomer(t, customer); err != nil {
				return err
			}
			q.add("by", by)
			q.add("months", fmt.Sprint(months))
			if report.file != "" {
				return report.export(t, "/revenue", q)
			}
			return table(t.printer, limited[v1.Revenue](t, "/revenue", q, 0), "MONTH CUSTOMER RECORDS REVENUE COST MARGIN CURRENCY UNPRICED",
				func(r v1.Revenue) []any {
					cost, margin := r.Cost.String(), ""
					for _, other := range r.OtherCosts {
						cost += fmt.Sprintf(" + %s %s", other.Amount, other.Currency)
					}
					if r.Margin != nil {
						margin = r.Margin.String()
					}
					return []any{r.Month, r.CustomerName, r.Records, r.Revenue, cost, margin, r.Currency, r.CallsWithoutCost}
				})
		})}
	report.flags(cmd)
	cmd.Flags().IntVar(&months, "months", 1, "number of months, counted back from --month; at most 12")
	cmd.Flags().StringVar(&by, "by", "customer", "customer, or month for the sums of all customers")
	cmd.Flags().StringVar(&customer, "customer", "", "only this `CUSTOMER`: id or name")
	return cmd
}

func listCounts(c *connection) *cobra.Command {
	var report reportFlags
	var customer string
	cmd := &cobra.Command{Use: "counts", Short: "Show or export a month's counts of SIP users and numbers", Args: cobra.NoArgs,
		Long: `Shows how many SIP users and access numbers each customer had at the month's start, at its end,
and at most. Later removals do not change a past month.`,
		Example: "  conclave billing counts --month 2026-03 --file counts.csv",
		RunE: c.run(func(t task) error {
			q := report.query()
			if err := q.addCustomer(t, customer); err != nil {
				return err
			}
			if report.file != "" {
				return report.export(t, "/counts", q)
			}
			return table(t.printer, limited[v1.CustomerCounts](t, "/counts", q, 0),
				"MONTH CUSTOMER USERS-OPENING USERS-CLOSING USERS-PEAK NUMBERS-OPENING NUMBERS-CLOSING NUMBERS-PEAK",
				func(r v1.CustomerCounts) []any {
					u, n := r.Users, r.Numbers
					return []any{r.Month, r.CustomerName, u.Opening, u.Closing, u.Peak, n.Opening, n.Closing, n.Peak}
				})
		})}
	report.flags(cmd)
	cmd.Flags().StringVar(&customer, "customer", "", "only this `CUSTOMER`: id or name")
	return cmd
}
