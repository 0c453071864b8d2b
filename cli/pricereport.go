package cli

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/conclave-voice/conclave/api/rateimport"
	"github.com/conclave-voice/conclave/billing/pricelist"
)

// How many rows of each table, and how many sample rates, people are shown.
const shownRows, shownSamples = 20, 10

// importPlan shows and applies a plan.
type importPlan struct {
	*rateimport.Plan
	currency string
}

func (p *importPlan) show(out printer) error {
	if out.json {
		return out.encode(p.Plan)
	}
	verb := "set"
	if p.DryRun {
		verb = "would be set"
	}
	t := tabwriter.NewWriter(out.w, 0, 8, 2, ' ', 0)
	fmt.Fprintf(t, "%d rates %s: %d new, %d higher, %d lower, %d with other terms. %d are unchanged.\n",
		len(p.Changes)-p.Blocked-p.Removed, verb, p.New, p.Dearer, p.Cheaper, p.Other, p.Unchanged)
	if p.Rounded > 0 {
		fmt.Fprintf(t, "%d prices have more than six decimals, and are rounded.\n", p.Rounded)
	}
	if p.DryRun {
		p.showSamples(t)
	}
	showChanges(t, "The largest changes", p.Largest())
	for _, group := range []struct {
		title string
		has   func(rateimport.Change) bool
	}{
		{"blocked", rateimport.Change.Blocks},
		{"removed", rateimport.Change.Removes},
		{"no longer blocked", rateimport.Change.Unblocks},
		{"free of charge", rateimport.Change.IsFree},
	} {
		changes := p.Matching(group.has)
		showChanges(t, fmt.Sprintf("%d prefixes are %s", len(changes), group.title), changes)
	}
	if len(p.Unread) > 0 {
		fmt.Fprintf(t, "\n%d rows cannot be read:\nROW\tVALUE\tWHY\n", len(p.Unread))
		for _, u := range p.Unread[:min(len(p.Unread), shownRows)] {
			fmt.Fprintf(t, "%d\t%s\t%s\n", u.Row, cellText(u.Value), u.Why)
		}
		showMore(t, len(p.Unread))
	}
	if len(p.Warnings) > 0 {
		fmt.Fprintln(t)
	}
	showWarnings(t, p.Warnings)
	return t.Flush()
}

// showSamples shows the columns that were read, and rates from all over the list, among them the dearest.
func (p *importPlan) showSamples(w io.Writer) {
	var columns []string
	for _, f := range pricelist.Fields {
		if name := p.Columns[f]; name != "" {
			columns = append(columns, fmt.Sprintf("%s=%q", f, name))
		}
	}
	fmt.Fprintf(w, "Columns: %s\n", strings.Join(columns, " "))
	priced := p.Matching(func(c rateimport.Change) bool { return c.State == "" })
	if len(priced) == 0 {
		return
	}
	dearest := slices.MaxFunc(priced, func(a, b *rateimport.Change) int { return cmp.Compare(a.PerMinute, b.PerMinute) })
	fmt.Fprintf(w, "\nSample rates as they will be stored, in %s:\n", p.currency)
	fmt.Fprintln(w, "ROW\tPREFIX\tDESTINATION\tFROM\tPER-MINUTE\tCONNECT\tINTERVALS")
	step := (len(priced) + shownSamples - 1) / shownSamples
	for i, c := range priced {
		if i%step == 0 || c == dearest {
			fmt.Fprintf(w, "%d\t%s\t%s\t%s\t%s\t%s\t%d/%d\n",
				c.Row, c.Prefix, cellText(c.Destination), clock(c.From), c.PerMinute, c.Connect, c.FirstSeconds, c.NextSeconds)
		}
	}
}

func showChanges(w io.Writer, title string, changes []*rateimport.Change) {
	if len(changes) == 0 {
		return
	}
	fmt.Fprintf(w, "\n%s:\nPREFIX\tDESTINATION\tFROM\tWAS\tPER-MINUTE\n", title)
	for _, c := range changes[:min(len(changes), shownRows)] {
		was := cmp.Or(c.WasState, "-")
		if c.HadPrice() {
			was = c.Was.String()
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n",
			cmp.Or(c.Prefix, "(all)"), cellText(c.Destination), clock(c.From), was, cmp.Or(c.State, c.PerMinute.String()))
	}
	showMore(w, len(changes))
}

func showMore(w io.Writer, rows int) {
	if rows > shownRows {
		fmt.Fprintf(w, "… and %d more; --output json shows all\n", rows-shownRows)
	}
}

func showWarnings(w io.Writer, warnings []string) {
	for _, warning := range warnings {
		fmt.Fprintf(w, "Warning: %s.\n", plain(warning))
	}
}
