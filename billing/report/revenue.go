package report

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// Revenue has a month's charges and costs in one currency, for one customer or for all.
type Revenue struct {
	Month        Month
	CustomerID   store.CustomerID
	CustomerName string
	Currency     string
	Records      int64
	Duration     time.Duration
	Amount       money.Amount
	Cost         money.Amount            // in Currency
	OtherCosts   map[string]money.Amount // by currency
	WithoutCost  int64                   // calls through a carrier that had no price for them
}

// Margin returns the amount minus the cost. It is unknown if there are costs in other currencies, for there are no exchange rates.
func (r Revenue) Margin() (margin money.Amount, known bool) {
	return r.Amount - r.Cost, len(r.OtherCosts) == 0
}

// MonthlyRevenue reads a month's revenue, sorted by currency and then by descending amount.
func MonthlyRevenue(ctx context.Context, db store.Reports, scope store.Scope, m Month, byCustomer bool) ([]Revenue, error) {
	sums, err := db.Revenue(ctx, scope, m.Start(), m.End(), byCustomer)
	if err != nil {
		return nil, fmt.Errorf("month %s: %w", m, err)
	}
	var rows []Revenue
	for i, s := range sums {
		if i == 0 || sums[i-1].CustomerID != s.CustomerID || sums[i-1].Currency != s.Currency {
			rows = append(rows, Revenue{Month: m, CustomerID: s.CustomerID, CustomerName: s.CustomerName, Currency: s.Currency})
		}
		rows[len(rows)-1].add(s)
	}
	slices.SortStableFunc(rows, func(a, b Revenue) int {
		return cmp.Or(cmp.Compare(a.Currency, b.Currency), cmp.Compare(b.Amount, a.Amount))
	})
	return rows, nil
}

func (r *Revenue) add(s store.RevenueSum) {
	r.Records += s.Records
	r.Duration += s.Duration
	r.Amount += s.Amount
	switch {
	case s.CostCurrency == "":
		r.WithoutCost += s.Carried
	case s.CostCurrency == r.Currency:
		r.Cost += s.Cost
	case s.Cost != 0:
		if r.OtherCosts == nil {
			r.OtherCosts = map[string]money.Amount{}
		}
		r.OtherCosts[s.CostCurrency] += s.Cost
	}
}
