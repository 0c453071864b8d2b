package cli

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

// spreadsheets returns the export and import commands for a kind of object, named as in the API. what names the objects, and example is
// the beginning of a file.
func spreadsheets(c *connection, group, kind, what, example string) []*cobra.Command {
	return []*cobra.Command{exportSheet(c, group, kind, what), importSheet(c, group, kind, what, example)}
}

func exportSheet(c *connection, group, kind, what string) *cobra.Command {
	raw, customer := false, ""
	cmd := &cobra.Command{Use: "export FILE", Short: "Write all " + what + " to a spreadsheet", Args: cobra.ExactArgs(1),
		Long: `Writes a workbook if the name ends in .xlsx, otherwise CSV; - is standard output. In CSV, a text that a
spreadsheet would take for a formula, a number or a date is prefixed with an apostrophe, unless --raw is
given. Import removes the apostrophe.`,
		Example: fmt.Sprintf("  conclave %[1]s export %[1]s.xlsx", group),
		RunE: c.run(func(t task) error {
			id, err := t.customer(customer)
			if err != nil {
				return err
			}
			q := newQuery()
			q.add("customer", id)
			if strings.EqualFold(filepath.Ext(t.args[0]), ".xlsx") {
				q.Set("format", "xlsx")
			}
			q.addBool("raw", raw)
			return writeNew(t.args[0], t.w, func(w io.Writer) error { return t.node.Stream(t, "/spreadsheets/"+kind, q.Values, w) })
		})}
	cmd.Flags().BoolVar(&raw, "raw", false, "CSV: write all texts unescaped")
	if kind != "customers" {
		cmd.Flags().StringVar(&customer, "customer", "", "only "+what+" of this `CUSTOMER`: id or name")
	}
	return cmd
}

// writeNew writes a file that is not there yet, whole or not at all; - is the standard output.
func writeNew(name string, standard io.Writer, write func(io.Writer) error) (err error) {
	if name == "-" {
		return write(standard)
	}
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, os.ErrExist) {
		return fmt.Errorf("%s already exists: choose another name", name)
	} else if err != nil {
		return err
	}
	defer func() {
		if err = errors.Join(err, f.Close()); err != nil {
			err = errors.Join(err, os.Remove(name))
		}
	}()
	return write(f)
}

func importSheet(c *connection, group, kind, what, example string) *cobra.Command {
	var dryRun, noHeadings bool
	var sheet, encoding, days, account, prefix, hashRealm, passwords, customer string
	var columns map[string]string
	var ignored []string
	cmd := &cobra.Command{Use: "import FILE", Short: "Add and change " + what + " from a spreadsheet", Args: cobra.ExactArgs(1),
		Long: fmt.Sprintf(`Reads a workbook (xlsx) or CSV whose first row names the columns; - is standard input. The columns are any
subset of those of an export; --column maps other headings to them. For instance:

%s

A row for an existing object changes it; any other row adds one. An empty cell changes nothing, and - clears
a value. Either all rows are applied or none: --dry-run shows what each would do. Columns, rows and sheets
that are not read are reported; an ambiguous number or date is refused.`, example),
		Example: fmt.Sprintf("  conclave %[1]s import %[1]s.xlsx --dry-run", group),
		RunE: c.run(func(t task) error {
			file, err := readFile(t.args[0])
			if err != nil {
				return err
			}
			q := newQuery()
			q.add("sheet", sheet)
			q.add("encoding", encoding)
			q.add("days", days)
			q.add("account", account)
			q.add("prefix", prefix)
			q.add("customer", customer)
			q.add("hashRealm", hashRealm)
			for field, column := range columns {
				q.Add("column", field+"="+column)
			}
			q.Values["ignoreColumn"] = ignored
			q.addBool("noHeadings", noHeadings)
			q.addBool("dryRun", dryRun)
			var r v1.Import
			upload := func() error { return t.node.Upload(t, "/spreadsheets/"+kind, q.Values, bytes.NewReader(file), &r) }
			if passwords == "" || passwords == "-" {
				err = upload()
			} else {
				err = savePasswords(t, passwords, &r, upload)
			}
			if err != nil {
				if _, ok := errors.AsType[*client.Error](err); ok {
					return fmt.Errorf("%s: %w", t.args[0], err)
				}
				return err
			}
			if err := showImport(t.printer, r); err != nil || r.Refused == 0 {
				return err
			}
			return fmt.Errorf("%s: the import would fail, because %d of %d rows are refused", t.args[0], r.Refused, len(r.Lines))
		})}
	f := cmd.Flags()
	f.BoolVar(&dryRun, "dry-run", false, "only show what each row would store; fails if the import would")
	f.StringVar(&sheet, "sheet", "", "`NAME` of the sheet; default: the first that has the columns")
	f.StringVar(&days, "days", "", "order of dates such as 03/04/2027: day-first or month-first; default: inferred from the other dates")
	f.StringVar(&encoding, "encoding", "", "encoding of a file that is not Unicode, such as windows-1252")
	columnFlags(cmd, &columns, &ignored, "the headings of an export")
	f.BoolVar(&noHeadings, "no-headings", false, "the first row has values; give the columns by number")
	if kind == "contacts" {
		f.StringVar(&customer, "customer", "", "`CUSTOMER` of the rows that name none: id or name; not needed with a customer's token")
	}
	if kind == "sip-users" {
		cmd.Long += `

The lists of FusionPBX, FreePBX, 3CX, Kamailio, Asterisk and FreeSWITCH are read too, with --account. Further
fields are password-hash, domain, enabled and disabled. A new user with neither a password nor a hash gets a
generated password, which is shown once.`
		cmd.Example += "\n  conclave users import staff.csv --account acme-1 --column username=Login --passwords passwords.csv"
		f.StringVar(&passwords, "passwords", "", "write the generated passwords to this new CSV `FILE` instead of showing them")
		f.StringVar(&hashRealm, "hash-realm", "", "`REALM` of password hashes whose rows name none; default: their domain, or asterisk")
		f.StringVar(&account, "account", "", "`ACCOUNT` of the rows that name none: id or name")
		f.StringVar(&prefix, "prefix", "", "`TEXT` before each user name, such as acme-, for a customer without a SIP domain")
	}
	return cmd
}

// columnFlags adds the flags that say how to read the columns of a file.
func columnFlags(cmd *cobra.Command, columns *map[string]string, ignored *[]string, fields string) {
	cmd.Flags().StringToStringVar(columns, "column", nil, "map a field to a column, as `FIELD=NAME` or FIELD=NUMBER; fields: "+fields)
	cmd.Flags().StringArrayVar(ignored, "ignore-column", nil, "`NAME` or number of a column to ignore; may be repeated")
}

func showImport(out printer, r v1.Import) error {
	if out.json {
		return out.encode(r)
	}
	t := tabwriter.NewWriter(out.w, 0, 8, 2, ' ', 0)
	if r.DryRun && len(r.Lines) > 0 {
		fmt.Fprintln(t, "LINE\tNAME\tWOULD BE\tWHAT")
		for _, l := range r.Lines {
			what := cmp.Or(l.Why, lineText(l.Fields))
			fmt.Fprintf(t, "%d\t%s\t%s\t%s\n", l.Line, cellText(l.Name), l.Outcome, cellText(what))
		}
	}
	listPasswords(t, r)
	if err := t.Flush(); err != nil {
		return err
	}
	if len(r.Ignored) > 0 {
		fmt.Fprintf(out.w, "Not read: the columns %s.\n", plain(strings.Join(r.Ignored, ", ")))
	}
	showWarnings(out.w, r.Warnings)
	fmt.Fprintf(out.w, "%d new, %d changed, %d the same, %d refused.", r.New, r.Changed, r.Same, r.Refused)
	if r.DryRun {
		fmt.Fprint(out.w, " Nothing was changed.")
	}
	fmt.Fprintln(out.w)
	return nil
}

// lineText describes a row's new and old values.
func lineText(fields []v1.FieldChange) string {
	var parts []string
	for _, f := range fields {
		switch {
		case f.Secret:
			parts = append(parts, f.Name)
		case f.Old != "":
			parts = append(parts, fmt.Sprintf("%s %s → %s", f.Name, f.Old, f.New))
		default:
			parts = append(parts, f.Name+" "+f.New)
		}
	}
	return strings.Join(parts, "; ")
}
