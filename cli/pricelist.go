package cli

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/rateimport"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/billing/pricelist"
	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// importFlags supply the values that a price list lacks.
type importFlags struct {
	rateimport.Options
	from         string
	dryRun, skip bool
}

func importRates(c *connection) *cobra.Command {
	var o importFlags
	cmd := &cobra.Command{Use: "import TARIFF FILE", Short: "Import a carrier's price list (rate deck) into a tariff",
		Args: cobra.ExactArgs(2),
		Long: `Sets the rates of a tariff from a price list: an xlsx workbook or a CSV file, or - for standard
input. Columns are recognized by their headings. Prices without an effective date apply from now
on. Rates that the list does not name are kept, unless --replace is given.

Rows marked as blocked block their prefixes; deleted and ended rows remove them. Prices in cents
or per second are converted. Ambiguous values are refused, and anything that is not read is
reported. --dry-run shows sample rates as they will be stored, the largest changes, and the removals.`,
		Example: `  conclave tariffs import Outgoing rates.xlsx --dry-run
  conclave tariffs import Outgoing full-list.xlsx --replace
  conclave tariffs import Outgoing rates.csv --column price="Rate EUR" --first 60 --next 1
  conclave tariffs import Outgoing rates.csv --days day-first --zone Europe/Berlin`,
		RunE: c.run(func(t task) error { return importList(t, o) })}
	f := cmd.Flags()
	f.StringVar(&o.Service, "service", "outgoing", "conferencing, incoming, outgoing, on-net, short, video or transcription")
	f.BoolVar(&o.dryRun, "dry-run", false, "only show the changes and the unreadable rows; fails if the import would")
	f.BoolVar(&o.Replace, "replace", false, "remove the service's prefixes that the list leaves out, except blocked ones; all or nothing")
	f.BoolVar(&o.skip, "skip-unread", false, "skip the rows that cannot be read")
	f.StringVar(&o.from, "from", "", "`TIME` from which all prices apply, such as 2027-01-01; default: the list's dates")
	f.StringVar(&o.Zone, "zone", "", "time `ZONE` of dates, such as Europe/Berlin; default: UTC")
	f.StringVar(&o.Days, "days", "", "order of dates such as 03/04/2027: day-first or month-first")
	columnFlags(cmd, &o.Columns, &o.Ignore, rateimport.FieldNames())
	f.StringVar(&o.Unit, "unit", "", "`UNIT` of the prices, such as cents/min or USD/sec; default: taken from their heading")
	f.StringVar(&o.CountryCode, "country-code", "", "`CODE` before the prefixes of a list without country codes, such as 1 or 49")
	f.IntVar(&o.First, "first", 0, "`SECONDS` of the first billing interval; overrides the list")
	f.IntVar(&o.Next, "next", 0, "`SECONDS` of each further billing interval; overrides the list")
	f.StringVar(&o.Sheet, "sheet", "", "`NAME` of the sheet; default: the first that has prices")
	return cmd
}

func importList(t task, o importFlags) error {
	tariff, rates, err := tariffWithRates(t, t.args[0])
	if err != nil {
		return err
	}
	if o.From, err = instant("from", o.from, o.Zone); err != nil {
		return err
	}
	options, err := o.ReadOptions(tariff.Currency)
	if err != nil {
		return err
	}
	file, err := readFile(t.args[1])
	if err != nil {
		return err
	}
	list, err := pricelist.Read(file, options)
	if err != nil {
		return fmt.Errorf("%s: %w", t.args[1], err)
	}
	compared, err := o.Compare(list, rates, time.Now())
	if err != nil {
		return err
	}
	plan := &importPlan{compared, tariff.Currency}
	plan.DryRun = o.dryRun
	if o.Replace && len(plan.Changes) > v1.MaxBatchRates {
		return fmt.Errorf("the list changes %d rates, and --replace at most %d; import it without --replace first, and then with it",
			len(plan.Changes), v1.MaxBatchRates)
	}
	if err := plan.Validate(); err != nil {
		return err
	}
	if n := len(plan.Unread); n > 0 && (!o.skip || o.Replace) {
		plan.DryRun = o.dryRun || !t.printer.json // people must not read that rates were set
		fix := "correct them, or skip them with --skip-unread"
		if o.Replace {
			fix = "correct them, or --replace would remove their prefixes"
		}
		return errors.Join(plan.show(t.printer), fmt.Errorf("%d rows cannot be read: %s; the tariff is unchanged", n, fix))
	}
	if o.dryRun {
		return plan.show(t.printer)
	}
	if err := plan.set(t, t.args[0], o.Replace); err != nil {
		return err
	}
	return plan.show(t.printer)
}

// readFile reads a file that a flag or argument names; - is the standard input.
func readFile(name string) ([]byte, error) {
	in := os.Stdin
	if name != "-" {
		var err error
		if in, err = os.Open(name); err != nil {
			return nil, err
		}
		defer in.Close()
	}
	return io.ReadAll(io.LimitReader(in, spreadsheet.MaxSize+1))
}

func tariffWithRates(t task, idOrName string) (tariff v1.Tariff, rates []v1.Rate, err error) {
	q := newQuery()
	q.add("limit", fmt.Sprint(v1.MaxRates))
	for r, err := range client.List[v1.Rate](t, t.node, client.Path("tariffs", idOrName, "rates"), q.Values) {
		if err != nil {
			return tariff, nil, err
		}
		rates = append(rates, r)
	}
	if len(rates) > 0 {
		return v1.Tariff{Currency: rates[0].Currency}, rates, nil
	}
	for v, err := range client.List[v1.Tariff](t, t.node, "/tariffs", nil) {
		if err != nil || v.ID == idOrName || strings.EqualFold(v.Name, idOrName) {
			return v, nil, err
		}
	}
	return tariff, nil, nil
}

// set uses one transaction where the list's size and the node's release allow it.
func (p *importPlan) set(t task, tariff string, replace bool) error {
	if len(p.Changes) > v1.MaxBatchRates {
		return p.setInParts(t, tariff)
	}
	err := p.setAtOnce(t, tariff)
	switch olderNode := client.IsNotFound(err) || err != nil && strings.Contains(err.Error(), "unknown field"); {
	case !olderNode:
		return err
	case replace:
		return fmt.Errorf("%w\n--replace needs a node of this release", err)
	}
	return p.setInParts(t, tariff)
}

// setAtOnce sets the rates in one transaction.
func (p *importPlan) setAtOnce(t task, tariff string) error {
	if len(p.Changes) == 0 {
		return nil
	}
	var batch bytes.Buffer
	lines := json.NewEncoder(&batch)
	for _, c := range p.Changes {
		if err := lines.Encode(p.Rate(c)); err != nil {
			return err
		}
	}
	return t.node.Upload(t, client.Path("tariffs", tariff, "rates", "batch"), nil, &batch, &v1.RatesSet{})
}

// setInParts sets the rates, many with each request. Blocks go first, so that no price is in force without them if it breaks off.
func (p *importPlan) setInParts(t task, tariff string) error {
	done := 0
	for part := range slices.Chunk(slices.Concat(p.Matching(rateimport.Change.Blocks),
		p.Matching(func(c rateimport.Change) bool { return !c.Blocks() })), v1.MaxRates) {
		var body v1.NewRates
		for _, c := range part {
			body.Rates = append(body.Rates, p.Rate(*c))
		}
		if err := postRates(t, tariff, body); err != nil {
			if done > 0 {
				err = fmt.Errorf("%w\n%d of %d rates are set; import the list again to set the others", err, done, len(p.Changes))
			}
			return err
		}
		done += len(part)
	}
	return nil
}

// postRates sets rates. A node of release 0.1.0 refuses their names, and gets the rates again without them.
func postRates(t task, tariff string, body v1.NewRates) error {
	path := client.Path("tariffs", tariff, "rates")
	err := client.Send(t, t.node, http.MethodPost, path, body, nil)
	if err == nil || !strings.Contains(err.Error(), "unexpected property") {
		return err
	}
	for i := range body.Rates {
		body.Rates[i].Name = ""
	}
	return client.Send(t, t.node, http.MethodPost, path, body, nil)
}
