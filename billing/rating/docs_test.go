package rating

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/internal/week"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// The worked examples of docs/operator/billing.md, and the further cases that it links to.
func TestHandComputedCharges(t *testing.T) {
	checkCharges(t, "../../docs/operator/billing.md", 7)
	checkCharges(t, "testdata/charges.txt", 30)
}

func checkCharges(t *testing.T, file string, least int) {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	prices := map[string]store.Price{}
	for _, row := range table(string(text), "| price | a minute |") {
		prices[row[0]] = readPrice(t, row)
	}
	cases := table(string(text), "| price | begins |")
	for _, row := range cases {
		price, ok := prices[row[0]]
		const layout = "Mon 2006-01-02 15:04:05 -07:00"
		start, err := time.Parse(layout, row[1])
		if !ok || err != nil || start.Format(layout) != row[1] {
			t.Fatalf("%v: is there such a price, and such a day? %v", row, err)
		}
		billed, amount, err := Charge(price, start, duration(t, row[2]))
		if err != nil || billed != duration(t, row[3]) || amount != money.MustParse(row[4]) {
			t.Errorf("%v: billed %v, %s, %v", row, billed, amount, err)
		}
	}
	if len(cases) < least {
		t.Errorf("%s: only %d cases read", file, len(cases))
	}
}

// table returns the cells of the Markdown table whose head begins so, row by row.
func table(text, head string) (rows [][]string) {
	_, text, _ = strings.Cut(text, "\n"+head)
	for i, line := range strings.Split(text, "\n") {
		if i > 0 && !strings.HasPrefix(line, "|") {
			return rows
		}
		if i < 2 { // the rest of the head, and the line below
			continue
		}
		cells := strings.Split(strings.Trim(line, "|"), "|")
		for i := range cells {
			cells[i] = strings.TrimSpace(cells[i])
		}
		rows = append(rows, cells)
	}
	return rows
}

func readPrice(t *testing.T, row []string) store.Price {
	first, next, _ := strings.Cut(row[2], "/")
	p := store.Price{PerMinute: amount(row[1]), First: duration(t, first), Next: duration(t, next), Connect: amount(row[3]),
		Free: duration(t, row[4]), Grace: duration(t, row[5]), Least: amount(row[6]), Most: amount(row[7]), Zone: row[9]}
	for period := range strings.SplitSeq(row[8], ";") {
		if period = strings.TrimSpace(period); period == "" {
			continue
		}
		last := strings.LastIndex(period, " ")
		when, err := week.Parse(period[:last])
		if err != nil {
			t.Fatal(err)
		}
		p.Periods = append(p.Periods, store.Period{When: when, PerMinute: amount(period[last+1:])})
	}
	return p
}

// amount is that of a cell; an empty one is 0.
func amount(cell string) money.Amount {
	if cell == "" {
		return 0
	}
	return money.MustParse(cell)
}

func duration(t *testing.T, cell string) time.Duration {
	if cell == "" {
		return 0
	}
	d, err := time.ParseDuration(cell)
	if err != nil {
		t.Fatal(err)
	}
	return d
}
