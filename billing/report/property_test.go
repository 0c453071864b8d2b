package report

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"testing"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
	"github.com/conclave-voice/conclave/store/storetest"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/postgres"
)

var databases = map[string]func(testing.TB) string{
	"SQLite":     (&storetest.Template{Prepare: sqltest.Migrate}).Copy,
	"PostgreSQL": (&postgres.Template{Prepare: sqltest.Migrate}).Copy,
}

func TestReportsAgreeWithTheLedger(t *testing.T) { checkHistory(t, databases["SQLite"], 0, 60) }

func TestReportsAgreeWithManyLedgers(t *testing.T) {
	testenv.Long(t)
	for name, dsn := range databases {
		for seed := range uint64(10) {
			t.Run(fmt.Sprintf("%s/seed %d", name, seed+1), func(t *testing.T) { checkHistory(t, dsn, seed+1, 200) })
		}
	}
}

// checkHistory compares the reports of every month and zone with sums of single entries and records. Those are assigned to months
// by formatting their times, so that Month is checked too.
func checkHistory(t *testing.T, dsn func(testing.TB) string, seed uint64, stays int) {
	h := newHistory(t, sqltest.Open(t, dsn(t)), seed, stays)
	ledgers := map[store.AccountID][]store.LedgerEntry{}
	for _, a := range h.accounts {
		entries, err := h.db.ListEntries(t.Context(), store.Scope{}, a.ID, store.Page{Limit: 1000})
		h.must(err)
		ledgers[a.ID] = entries
	}
	seen := map[Kind]bool{}
	for _, zone := range h.zones {
		for i := -2; i < historyMonths+2; i++ {
			m := MonthOf(firstMonth.AddDate(0, i, 14), zone)
			h.checkRevenue(m)
			for _, customer := range h.customers {
				for _, total := range h.checkStatement(customer, m, ledgers).Totals {
					for _, l := range total.Lines {
						seen[l.Kind] = true
					}
				}
			}
		}
	}
	if len(seen) != len(lineOrder) {
		t.Errorf("the history has only the lines %v", seen)
	}
}

type lineKey struct {
	Kind
	store.Service
}

// exactLines maps lines to their counts and exact amounts.
type exactLines map[lineKey]Line

func (e exactLines) add(l Line) {
	sum := e[lineKey{l.Kind, l.Service}]
	e[lineKey{l.Kind, l.Service}] = Line{Count: sum.Count + l.Count, Billed: sum.Billed + l.Billed, Amount: sum.Amount + l.Amount}
}

func (h *history) checkStatement(customer store.CustomerID, m Month, ledgers map[store.AccountID][]store.LedgerEntry) Statement {
	s, err := NewStatement(h.Context(), h.db, store.Scope{CustomerID: customer}, m)
	h.must(err)
	totals, manual, shown := map[string]exactLines{}, 0, 0
	for _, a := range h.accounts {
		if a.CustomerID != customer {
			continue
		}
		want := h.expectedLines(ledgers[a.ID], m)
		manual += int(want[lineKey{Kind: TopUps}].Count + want[lineKey{Kind: Refunds}].Count + want[lineKey{Kind: Adjustments}].Count)
		i := slices.IndexFunc(s.Accounts, func(part Account) bool { return part.Account.ID == a.ID && part.Account.Name == a.Name })
		if i < 0 {
			if len(want) > 2 || want[lineKey{Kind: Closing}].Amount != 0 {
				h.Errorf("%s %s: %s is missing, with %v", m, m.Zone(), a.Name, want)
			}
			continue
		}
		shown++
		h.checkSummary(m, s.Accounts[i].Summary, want, 1)
		if totals[a.Currency] == nil {
			totals[a.Currency] = exactLines{}
		}
		for key, l := range want {
			l.Kind, l.Service = key.Kind, key.Service
			totals[a.Currency].add(l)
		}
	}
	if len(s.Accounts) != shown || len(s.Totals) != len(totals) || len(s.Entries) != manual {
		h.Errorf("%s %s: %+v, want %d accounts, %d totals and %d entries", m, m.Zone(), s, shown, len(totals), manual)
	}
	for _, total := range s.Totals {
		h.checkSummary(m, total, totals[total.Currency], shown)
	}
	return s
}

func (h *history) expectedLines(ledger []store.LedgerEntry, m Month) exactLines {
	want := exactLines{{Kind: Opening}: {}, {Kind: Closing}: {}}
	for _, e := range ledger {
		month := e.At.In(m.zone).Format("2006-01")
		if month <= m.String() {
			want.add(Line{Kind: Closing, Amount: e.Amount})
		}
		switch {
		case month < m.String():
			want.add(Line{Kind: Opening, Amount: e.Amount})
		case month > m.String():
		case e.Kind == store.EntryUsage:
			x := h.records[slices.IndexFunc(h.records, func(x store.XDR) bool { return x.ID == e.XDR })]
			want.add(Line{Kind: Charges, Service: x.Service, Count: 1, Billed: x.Billed, Amount: e.Amount})
		default:
			want.add(Line{Kind: Kind(e.Kind + "s"), Count: 1, Amount: e.Amount})
		}
	}
	return want
}

// checkSummary checks the exact amounts, and that the rounded ones are near them and add up.
func (h *history) checkSummary(m Month, s Summary, want exactLines, accounts int) {
	step := map[string]money.Amount{"EUR": money.Unit / 100, "JPY": money.Unit, "KWD": money.Unit / 1000}[s.Currency]
	got, sum := exactLines{}, money.Amount(0)
	for i, l := range s.Lines {
		if l.Kind != Rounding {
			got.add(l)
		}
		far := l.Kind != Rounding && 2*max(l.Rounded-l.Amount, l.Amount-l.Rounded) > step*money.Amount(accounts)
		if far || l.Rounded%step != 0 || (l.Kind == Closing) != (i == len(s.Lines)-1) || l.Kind == Closing && l.Rounded != sum {
			h.Errorf("%s %s: line %d of %+v is rounded wrongly", m, m.Zone(), i, s)
		}
		sum += l.Rounded
	}
	if !maps.Equal(got, want) {
		h.Errorf("%s %s:\n%v\nwant\n%v", m, m.Zone(), got, want)
	}
}

func (h *history) checkRevenue(m Month) {
	for _, byCustomer := range []bool{false, true} {
		want := map[string]Revenue{}
		for _, x := range h.records {
			if x.EndedAt.In(m.zone).Format("2006-01") != m.String() {
				continue
			}
			name := ""
			if byCustomer {
				name = fmt.Sprint("customer ", slices.Index(h.customers, x.CustomerID))
			} else {
				x.CustomerID = ""
			}
			r := want[name+x.Currency]
			r.Month, r.CustomerID, r.CustomerName, r.Currency = m, x.CustomerID, name, x.Currency
			r.Records, r.Duration, r.Amount = r.Records+1, r.Duration+x.Duration, r.Amount+x.Amount
			switch {
			case x.CostCurrency == x.Currency:
				r.Cost += x.Cost
			case x.Cost > 0:
				r.OtherCosts = map[string]money.Amount{"USD": r.OtherCosts["USD"] + x.Cost}
			case x.Carrier != "" && x.CostCurrency == "":
				r.WithoutCost++
			}
			want[name+x.Currency] = r
		}
		rows, err := MonthlyRevenue(h.Context(), h.db, store.Scope{}, m, byCustomer)
		h.must(err)
		got := map[string]Revenue{}
		for _, r := range rows {
			got[r.CustomerName+r.Currency] = r
		}
		if len(rows) != len(want) || !reflect.DeepEqual(got, want) {
			h.Errorf("revenue of %s %s:\n%+v\nwant\n%+v", m, m.Zone(), rows, want)
		}
	}
}
