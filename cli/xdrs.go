package cli

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

func xdrsCommand() *cobra.Command {
	cmd := group("usage-records", "List and export usage records (CDRs)",
		`A usage record (a CDR; in the API, an xDR) describes one stay, a participant's billed session:
who, when, how long, where, at what rate, and the charge. Each stay has exactly one.`,
		func(c *connection) []*cobra.Command {
			return []*cobra.Command{listXDRs(c), showXDR(c), exportXDRs(c)}
		})
	cmd.Aliases = []string{"xdrs", "cdrs"}
	return cmd
}

// usageFlags select usage records.
type usageFlags struct {
	period
	account, room string
}

func (u *usageFlags) flags(cmd *cobra.Command) {
	u.period.flags(cmd)
	cmd.Flags().StringVar(&u.account, "account", "", "only records of this `ACCOUNT`: id or name")
	cmd.Flags().StringVar(&u.room, "room", "", "only records of this `ROOM`: id or name")
}

func (u *usageFlags) query(t task) (query, error) {
	q := newQuery()
	q.add("account", u.account)
	if err := q.addRoom(t, u.room); err != nil {
		return q, err
	}
	return q, u.period.add(q)
}

func listXDRs(c *connection) *cobra.Command {
	var usage usageFlags
	var limit int
	cmd := &cobra.Command{Use: "list", Short: "List usage records", Args: cobra.NoArgs,
		RunE: c.run(func(t task) error {
			q, err := usage.query(t)
			if err != nil {
				return err
			}
			return table(t.printer, limited[v1.XDR](t, "/xdrs", q, limit),
				"ID ROOM CALLER CALLED STARTED SECONDS BILLED AMOUNT CURRENCY CAUSE SERVICE USER",
				func(x v1.XDR) []any {
					x = withCorrection(x)
					return []any{x.ID, x.RoomName, x.Caller, x.Called, x.StartedAt, x.DurationSeconds, x.BilledSeconds, x.Amount, x.Currency,
						x.Cause, x.Service, x.User}
				})
		})}
	usage.flags(cmd)
	cmd.Flags().IntVar(&limit, "limit", 0, "maximum number to list; 0: all")
	return cmd
}

// withCorrection applies a record's correction, giving the actual charge.
func withCorrection(x v1.XDR) v1.XDR {
	if now := x.Correction; !now.At.IsZero() {
		x.DurationSeconds, x.BilledSeconds, x.Amount, x.Cause = now.DurationSeconds, now.BilledSeconds, now.Amount, now.Cause+", corrected"
	}
	return x
}

func showXDR(c *connection) *cobra.Command {
	return &cobra.Command{Use: "show ID", Short: "Show all fields of a usage record", Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			return getAndPrint[v1.XDR](t, client.Path("xdrs", t.args[0]))
		})}
}

func exportXDRs(c *connection) *cobra.Command {
	var usage usageFlags
	var format, file, corrected string
	var resume, news, raw, withUser, withCost bool
	cmd := &cobra.Command{Use: "export", Short: "Export usage records as CSV, JSON lines or for a spreadsheet", Args: cobra.NoArgs,
		Long: `Writes one record per line, to standard output or a file. An interrupted export to a file
continues with --resume.

--format xlsx is for people to open; every cell is text. In CSV, a text that a spreadsheet would
run as a formula is prefixed with an apostrophe, unless --raw is given.

With --new and --file, it appends the records that have reached the database since its last run.
Run it every hour, and each record appears exactly once, including records that arrive late
because a node had lost the database. Corrections go to a separate file: for all.csv,
all.corrections.csv. The total charged to accounts is the sum of the column amount in the first
file and the column difference in the second.`,
		Example: `  conclave usage-records export --from 2026-03-01 --to 2026-04-01 --file march.csv
  conclave usage-records export --from 2026-03-01 --to 2026-04-01 --file march.csv --resume
  conclave usage-records export --from 2026-03-01 --to 2026-04-01 --format xlsx --file march.xlsx
  conclave usage-records export --new --with-user --with-cost --file all.csv
  conclave usage-records export --account conf1234 --format jsonl | jq .amount`,
		RunE: c.run(func(t task) error {
			q, err := usage.query(t)
			if err != nil {
				return err
			}
			q.addBool("withUser", withUser)
			q.addBool("withCost", withCost)
			if format == "xlsx" {
				if file == "" || resume || news {
					return fmt.Errorf("--format xlsx writes a complete file: name it with --file, without --resume and --new")
				}
				return exportWorkbook(t, q, file)
			}
			if _, known := usageRecords.head[format]; !known {
				return fmt.Errorf("--format %q: write csv, jsonl or xlsx", format)
			}
			q.add("format", format)
			q.addBool("raw", raw)
			switch {
			case file == "" && (resume || news):
				return fmt.Errorf("--resume and --new need --file: they append to that file")
			case corrected != "" && !news:
				return fmt.Errorf("--corrections needs --new: other exports have the corrections in the columns of the records")
			case file == "":
				return t.node.Stream(t, "/xdrs/export", q.Values, t.w)
			case news:
				return exportNew(t, q, format, file, corrected)
			case resume:
				return exportToFile(t, usageRecords, q, format, file, resumed)
			}
			return exportToFile(t, usageRecords, q, format, file, whole)
		})}
	usage.flags(cmd)
	cmd.Flags().StringVar(&format, "format", "csv", "csv, jsonl or xlsx")
	cmd.Flags().StringVar(&file, "file", "", "`FILE` to write; it must not exist yet, unless --resume is given")
	cmd.Flags().BoolVar(&withUser, "with-user", false, "add the columns user and user_id: the SIP user who made or took the call")
	cmd.Flags().BoolVar(&withCost, "with-cost", false, "add the columns carrier, cost and cost_currency; only for operators")
	cmd.Flags().BoolVar(&raw, "raw", false, "CSV: write all texts unescaped, even those that a spreadsheet would run as formulas")
	cmd.Flags().BoolVar(&news, "new", false, "append the records that arrived since the file was written; create the file if it does "+
		"not exist")
	cmd.Flags().StringVar(&corrected, "corrections", "", "with --new: `FILE` for corrections of records, instead of the one beside --file")
	cmd.Flags().BoolVar(&resume, "resume", false, "continue the file of an interrupted export")
	return cmd
}

// exportNew adds what is new to the file of the records, and to that of their corrections. These
// come first, so that each has its record in the other file.
func exportNew(t task, q query, format, file, corrected string) error {
	if corrected == "" {
		end := filepath.Ext(file)
		corrected = strings.TrimSuffix(file, end) + ".corrections" + end
	}
	if filepath.Clean(corrected) == filepath.Clean(file) {
		return fmt.Errorf("--corrections %s is the file of the records: choose another", corrected)
	}
	err := exportToFile(t, corrections, q, format, corrected, fetched)
	if client.IsNotFound(err) {
		err = fmt.Errorf("the queried node does not support corrections until it is upgraded: %w", err)
	}
	q.add("order", "arrived")
	return errors.Join(err, exportToFile(t, usageRecords, q, format, file, fetched))
}
