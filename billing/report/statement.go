package report

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"golang.org/x/text/currency"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// Statement has the balances and movements of some accounts in a month.
type Statement struct {
	Accounts []Account // by name
	Totals   []Summary // by currency
	// Entries are the first MaxEntries top-ups, refunds and adjustments. The lines count all of them.
	Entries     []store.LedgerEntry
	MoreEntries bool
	Late        int64 // usage records that reached the database after the month's end
}

// MaxEntries bounds the entries that a statement itemizes.
const MaxEntries = 1000

// Account is one account's part of a statement.
type Account struct {
	Account store.Account
	Summary
}

// Summary leads from an opening balance, its first line, to a closing balance, its last. The other lines add up to the
// difference, in both Amount and Rounded.
type Summary struct {
	Currency string
	Digits   int // of Line.Rounded
	Lines    []Line
}

// Line is a balance, or the sum of the entries of one kind.
type Line struct {
	Kind    Kind
	Service store.Service // of Charges
	Count   int64
	Billed  time.Duration
	Amount  money.Amount // exact
	Rounded money.Amount // to the currency's digits
}

// Kind is the type of a statement line.
type Kind string

const (
	Opening     Kind = "opening-balance"
	TopUps      Kind = "top-ups"
	Charges     Kind = "charges"
	Corrections Kind = "corrections"
	Refunds     Kind = "refunds"
	Adjustments Kind = "adjustments"
	Rounding    Kind = "rounding" // what the other rounded lines lack to add up; its exact amount is zero
	Closing     Kind = "closing-balance"
)

var (
	lineOrder = []Kind{Opening, TopUps, Charges, Corrections, Refunds, Adjustments, Rounding, Closing}
	lineKinds = map[store.EntryKind]Kind{store.EntryTopUp: TopUps, store.EntryUsage: Charges, store.EntryCorrection: Corrections,
		store.EntryRefund: Refunds, store.EntryAdjustment: Adjustments}
)

// NewStatement reads the statement of the scope's accounts. It omits those that neither existed nor had money in the month.
func NewStatement(ctx context.Context, db store.Reports, scope store.Scope, m Month) (s Statement, err error) {
	from, to := m.Start(), m.End()
	ledgers, err := db.LedgerTotals(ctx, scope, from, to)
	if err != nil {
		return s, err
	}
	if s.Entries, err = db.ManualEntries(ctx, scope, from, to, MaxEntries+1); err != nil {
		return s, fmt.Errorf("itemize the statement: %w", err)
	}
	s.MoreEntries = len(s.Entries) > MaxEntries
	if s.MoreEntries {
		s.Entries = s.Entries[:MaxEntries]
	}
	byCurrency := map[string][]Line{}
	for _, l := range ledgers {
		a := l.Account
		existed := a.CreatedAt.Before(to) && (a.RemovedAt.IsZero() || !a.RemovedAt.Before(from))
		if !existed && l.Closing == 0 && len(l.Sums) == 0 {
			continue
		}
		summary := summarize(l)
		s.Accounts = append(s.Accounts, Account{a, summary})
		byCurrency[a.Currency] = append(byCurrency[a.Currency], summary.Lines...)
		for _, sum := range l.Sums {
			s.Late += sum.Late
		}
	}
	slices.SortStableFunc(s.Accounts, func(a, b Account) int { return cmp.Compare(a.Account.Name, b.Account.Name) })
	for _, code := range slices.Sorted(maps.Keys(byCurrency)) {
		// Rounded amounts are added, not rounded again, so that each total is the sum of the accounts' figures as shown.
		s.Totals = append(s.Totals, Summary{code, digits(code), merge(byCurrency[code])})
	}
	return s, nil
}

func summarize(l store.LedgerTotals) Summary {
	opening, lines := l.Closing, []Line{}
	for _, sum := range l.Sums {
		opening -= sum.Amount
		lines = append(lines, Line{Kind: lineKinds[sum.Kind], Service: sum.Service, Count: sum.Count, Billed: sum.Billed, Amount: sum.Amount})
	}
	lines = merge(append(lines, Line{Kind: Opening, Amount: opening}))
	n := digits(l.Account.Currency)
	closing := Line{Kind: Closing, Amount: l.Closing, Rounded: l.Closing.Round(n)}
	rounding := Line{Kind: Rounding, Rounded: closing.Rounded}
	for i := range lines {
		lines[i].Rounded = lines[i].Amount.Round(n)
		rounding.Rounded -= lines[i].Rounded
	}
	return Summary{l.Account.Currency, n, merge(append(lines, rounding, closing))}
}

// merge sorts lines, adds up those of one kind and service, and drops a rounding of zero.
func merge(lines []Line) (merged []Line) {
	compare := func(a, b Line) int {
		return cmp.Or(slices.Index(lineOrder, a.Kind)-slices.Index(lineOrder, b.Kind), cmp.Compare(a.Service, b.Service))
	}
	slices.SortFunc(lines, compare)
	for i, l := range lines {
		if i == 0 || compare(lines[i-1], l) != 0 {
			merged = append(merged, Line{Kind: l.Kind, Service: l.Service})
		}
		sum := &merged[len(merged)-1]
		sum.Count += l.Count
		sum.Billed += l.Billed
		sum.Amount += l.Amount
		sum.Rounded += l.Rounded
	}
	return slices.DeleteFunc(merged, func(l Line) bool { return l.Kind == Rounding && l.Rounded == 0 })
}

// digits returns a currency's usual number of decimal places, by Unicode CLDR.
func digits(code string) int {
	unit, err := currency.ParseISO(code)
	if err != nil {
		return 2
	}
	scale, _ := currency.Standard.Rounding(unit)
	return scale
}
