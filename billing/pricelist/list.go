package pricelist

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"golang.org/x/text/width"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// MaxPrices is the maximum number of prefixes in a list: ten times that of the largest.
const MaxPrices = 2_000_000

// Options supply the facts that a list does not state. The zero value takes everything from the list.
type Options struct {
	// Columns maps fields to columns that are not recognized, by heading or by number from 1.
	Columns map[Field]string
	Ignore  []string // columns to ignore, by heading or number
	// DayFirst and MonthFirst give the order of dates such as 03/04/2027.
	DayFirst, MonthFirst bool
	Zone                 *time.Location // time zone of the dates; nil: UTC
	Sheet                string         // of a workbook; empty: the first that has prices
	Currency             string         // a list that names another is refused; empty: any
	Unit                 string         // of the prices, such as cents/min; empty: taken from their heading
	CountryCode          string         // precedes the prefixes of a list that has no country codes, such as 1
	HasFrom              bool           // the caller supplies the effective date, so the list's notes need not
	MaxPrices            int            // lowers the limit; 0: MaxPrices
	Limits               spreadsheet.Limits
}

// List is a parsed price list.
type List struct {
	Sheet    string // of a workbook
	Header   int    // the row with the headings; 0: there is none
	Columns  map[Field]string
	Prices   []Price // by prefix, and the oldest first
	Problems []Problem
	Warnings []string
	Rounded  int // prices that were rounded to the precision of money.Amount
}

// Price is the rate for one prefix, from its effective date on.
type Price struct {
	Row         int
	Prefix      string
	Name        string          // of the destination, if the list has one
	State       store.RateState // a blocked or removed prefix has no amounts and intervals
	PerMinute   money.Amount
	Connect     money.Amount
	First, Next time.Duration // billing intervals; 0: not in the list
	From        time.Time     // effective date; zero: not in the list
}

// Problem is a row that could not be read.
type Problem struct {
	Row        int
	Value, Why string
}

// Error implements the error interface.
func (p Problem) Error() string { return fmt.Sprintf("row %d, %q: %s", p.Row, p.Value, p.Why) }

// oldEncoding is assumed for lists that are not in Unicode. It suits most, and digits are the same in all code pages.
const oldEncoding = "windows-1252"

// Read parses a price list. An error means that none of it can be used.
func Read(file []byte, o Options) (*List, error) {
	tables, err := spreadsheet.Read(file, spreadsheet.Options{Sheet: o.Sheet, Encoding: oldEncoding, Limits: o.Limits})
	if err != nil {
		return nil, err
	}
	var failed error
	for _, t := range tables {
		fold(t.Rows)
		c, err := findColumns(t.Rows, o)
		if err != nil {
			failed = cmp.Or(failed, err)
			continue
		}
		r := &reader{table: t, columns: c, options: o, list: &List{Sheet: t.Sheet, Columns: c.headings()}}
		r.list.Warnings = spreadsheet.OtherSheets(tables, t.Sheet)
		if err := r.read(); err != nil {
			return nil, err
		}
		return r.list, nil
	}
	return nil, failed
}

// fold normalizes full-width characters: Japanese keyboards write ４９.
func fold(rows []spreadsheet.Row) {
	for _, row := range rows {
		for i, cell := range row.Cells {
			row.Cells[i] = width.Fold.String(cell)
		}
	}
}

// reader reads the rows of a table.
type reader struct {
	table   spreadsheet.Table
	columns columns
	options Options
	list    *List

	countryCode  string // that the prefixes lack, or empty
	unread       []int  // columns that have values and no field
	numbers      spreadsheet.Numbers
	dates        spreadsheet.Dates
	price, setup unit
	notes        []spreadsheet.Row // rows without a price
	sums         sums
	start        time.Time // default for undated rows, from a title
	startRow     int       // of that title
	undated      bool      // some row has no start of its own
}

func (r *reader) read() error {
	r.list.Header = r.columns.head.Number
	r.notes = append(r.notes, r.table.Rows[:max(r.columns.header, 0)]...)
	r.table.Rows = r.table.Rows[r.columns.header+1:]
	if err := r.prepare(); err != nil {
		return err
	}
	entries, prefixes, most := make([]entry, 0, len(r.table.Rows)), 0, cmp.Or(r.options.MaxPrices, MaxPrices)
	for _, row := range r.table.Rows {
		if r.isNote(row) {
			r.notes = append(r.notes, row)
			continue
		}
		e, problem := r.entry(row)
		switch {
		case problem != nil:
			r.list.Problems = append(r.list.Problems, *problem)
		case r.sums.isTotal(e):
			r.notes = append(r.notes, row)
		default:
			if prefixes += e.prefixes.count(); prefixes > most { // before any range is expanded
				return fmt.Errorf("the list has more than %d prefixes; import it in parts", most)
			}
			entries = append(entries, e)
		}
	}
	if err := cmp.Or(r.checkNotes(), r.checkStarts()); err != nil {
		return err
	}
	entries = r.withoutDoubted(entries)
	if r.startRow != 0 && r.undated && !r.options.HasFrom {
		r.notes = slices.DeleteFunc(r.notes, func(row spreadsheet.Row) bool { return row.Number == r.startRow })
		r.list.Warnings = append(r.list.Warnings,
			fmt.Sprintf("prices without a date begin on %s, as row %d says", r.start.Format(time.DateOnly), r.startRow))
	}
	r.list.Warnings = append(r.list.Warnings, spreadsheet.UnreadRows(r.notes)...)
	r.list.addTimelines(entries, prefixes)
	return nil
}

// prepare determines the properties of whole columns.
func (r *reader) prepare() (err error) {
	c, o := r.columns, r.options
	for _, at := range spreadsheet.Filled(r.table.Rows) {
		if c.uses(at) || c.ignored[at] {
			continue
		}
		if err := r.checkUnreadColumn(at); err != nil {
			return err
		}
		r.unread = append(r.unread, at)
		r.list.Warnings = append(r.list.Warnings, fmt.Sprintf("the column %q is not read", spreadsheet.ColumnName(c.head, at)))
	}
	r.numbers = spreadsheet.NumbersOf(r.table, c.at(PerMinute), c.at(Connect))
	r.numbers.Strict = true
	var order spreadsheet.DayOrder
	if o.DayFirst {
		order = spreadsheet.DayFirst
	} else if o.MonthFirst {
		order = spreadsheet.MonthFirst
	}
	r.dates = spreadsheet.DatesOf(r.table, order, c.at(From), c.at(Until))
	r.findStart()
	return cmp.Or(r.checkCurrencies(), r.findUnits(), r.checkAreas(), r.findCountryCode())
}
