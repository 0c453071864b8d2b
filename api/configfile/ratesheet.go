package configfile

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/configfile/shape"
	"github.com/conclave-voice/conclave/api/configfile/syntax"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/sheets"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/nearest"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// A file of rates has their keys as its headings. The cell of the periods has "WHEN=PRICE" for each, with periodSeparator between them.
const periodsKey, periodSeparator = "periods", "|"

// maxInlineRates is the most rates of a tariff that an export writes into its YAML.
const maxInlineRates = 20

// rates adds those of a tariff to the values of its entry.
func (x *exporter) rates(tariff *object, stated values) error {
	rates, err := x.storedRates(tariff.id)
	if len(rates) > maxInlineRates {
		stated[ratesKey] = x.attach(tariff, ratesKey, ".csv", writeRateSheet(rates))
		return err
	}
	var list []any
	for _, r := range rates {
		list = append(list, rateValues(r))
		stated[ratesKey] = list
	}
	return err
}

// writeRateSheet leaves out the columns that no rate needs.
func writeRateSheet(rates []store.Rate) []byte {
	rows, used := [][]string{rateShape.Keys()}, make([]bool, len(rateShape.Members))
	for _, r := range rates {
		stated, row := rateValues(r), make([]string, len(used))
		for i, m := range rateShape.Members {
			switch m.Key {
			case periodsKey:
				row[i] = formatPeriods(r.Periods)
			case "name":
				row[i] = spreadsheet.Escape(r.Name)
			default:
				row[i] = m.Format(stated[m.Name])
			}
			used[i] = used[i] || row[i] != ""
		}
		rows = append(rows, row)
	}
	for n, row := range rows {
		rows[n] = row[:0]
		for i, cell := range row {
			if used[i] {
				rows[n] = append(rows[n], cell)
			}
		}
	}
	var file bytes.Buffer
	_ = csv.NewWriter(&file).WriteAll(rows) // a buffer takes everything
	return file.Bytes()
}

func formatPeriods(periods []store.Period) string {
	var parts []string
	for _, p := range periods {
		parts = append(parts, p.When.String()+"="+p.PerMinute.String())
	}
	return strings.Join(parts, periodSeparator)
}

// maxRateRows bounds one file of rates.
const maxRateRows = 1_000_000

// rateSheet reads a file of rates, as CSV or as a workbook.
func (l *loader) rateSheet(list *rateList, path string, content []byte) {
	options := spreadsheet.Options{Limits: spreadsheet.Limits{Rows: maxRateRows}}
	tables, err := rest.ParseFile(l.ctx, l.config.Workers, sheets.Parser, options, content)
	if err != nil {
		l.fail(syntax.Position{File: path}, "%s", err)
		return
	}
	for _, table := range tables {
		for i, row := range table.Rows {
			if areHeadings(headingsOf(row)) {
				table.Rows = table.Rows[i:]
				l.rateRows(list, path, table)
				return
			}
		}
	}
	l.fail(syntax.Position{File: path, Line: 1}, "no row has the headings service and per-minute; write them as an export does, "+
		"or read a carrier's own price list with conclave tariffs import")
}

func areHeadings(keys []string) bool {
	return slices.Contains(keys, "service") && (slices.Contains(keys, "per-minute") || slices.Contains(keys, "state"))
}

var toKey = strings.NewReplacer(" ", "-", "_", "-")

func headingsOf(row spreadsheet.Row) (keys []string) {
	for _, cell := range row.Cells {
		keys = append(keys, toKey.Replace(strings.ToLower(cell)))
	}
	return keys
}

// rateRows reads a table that begins with its headings.
func (l *loader) rateRows(list *rateList, path string, table spreadsheet.Table) {
	keys, head := headingsOf(table.Rows[0]), syntax.Position{File: path, Line: table.Rows[0].Number}
	if len(table.Rows) == 1 {
		l.fail(head, "there are no rates below the headings; add them, or write rates: [] in the YAML")
	}
	var amounts []int
	for i, key := range keys {
		switch m := rateShape.Member(key); {
		case key == "":
		case m == nil || slices.Index(keys, key) < i:
			l.fail(head, "the heading %.64q is unknown or repeated%s; use %s", key, nearest.Hint(key, rateShape.Keys()),
				strings.Join(rateShape.Keys(), ", "))
			return
		case m.Type == shape.Money:
			amounts = append(amounts, i)
		}
	}
	numbers := spreadsheet.NumbersOf(table, amounts...)
	for _, row := range table.Rows[1:] {
		at := syntax.Position{File: path, Line: row.Number}
		if pairs, periods, err := readRateRow(at, keys, numbers, row); err != nil {
			l.fail(at, "%s", err)
		} else if !l.gaveUp() {
			l.rate(list, at, pairs, periods)
		}
	}
}

func readRateRow(at syntax.Position, keys []string, numbers spreadsheet.Numbers, row spreadsheet.Row,
) (pairs []syntax.Pair, periods []v1.Period, err error) {
	for i := range row.Cells {
		text := spreadsheet.Unescape(row.Cell(i))
		switch {
		case text == "":
			continue
		case i >= len(keys) || keys[i] == "":
			return nil, nil, fmt.Errorf("the cell %.64q has no heading; put a text with a separator in quotes", text)
		case keys[i] == periodsKey:
			periods, err = parsePeriods(text)
		case rateShape.Member(keys[i]).Type == shape.Money:
			text, err = plainAmount(numbers, text, row.IsNumeric(i))
		}
		if err != nil {
			return nil, nil, fmt.Errorf("%s: %.64q: %w", keys[i], row.Cell(i), err)
		}
		if keys[i] != periodsKey {
			pairs = append(pairs, syntax.Pair{Key: keys[i], Value: syntax.Scalar(at, text)})
		}
	}
	return pairs, periods, nil
}

// plainAmount converts an amount that a spreadsheet program has saved, as with a decimal comma.
func plainAmount(numbers spreadsheet.Numbers, text string, numeric bool) (string, error) {
	n, err := numbers.Read(text, numeric)
	if err != nil {
		return "", err
	}
	amount, rounded, err := n.Amount()
	if n.Currency != "" || rounded && !numeric {
		err = errors.New("write at most six decimal places, and no currency")
	}
	return amount.String(), err
}

func parsePeriods(text string) (periods []v1.Period, _ error) {
	for part := range strings.SplitSeq(text, periodSeparator) {
		when, price, _ := strings.Cut(part, "=")
		amount, err := money.Parse(strings.TrimSpace(price))
		if err != nil {
			return nil, errors.New("write periods like mon-fri 08:00-18:00=0.05|sat=0.01")
		}
		periods = append(periods, v1.Period{When: strings.TrimSpace(when), PerMinute: amount})
	}
	return periods, nil
}
