package store

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/store/money"
)

// Reports sums ledgers and usage records over a period, [from, to).
type Reports interface {
	// LedgerTotals sums the entries of each account in the scope, including removed accounts, by LedgerEntry.At. All sums and
	// balances are of one instant. ErrInvalid: the scope has more than MaxReportAccounts.
	LedgerTotals(ctx context.Context, s Scope, from, to time.Time) ([]LedgerTotals, error)
	// ManualEntries lists the first top-ups, refunds and adjustments of the scope's accounts, by time.
	ManualEntries(ctx context.Context, s Scope, from, to time.Time, limit int) ([]LedgerEntry, error)
	// Revenue sums the xDRs that ended in the period, after their corrections, sorted by currency and cost currency.
	// With byCustomer, each customer has sums of its own, which are adjacent.
	Revenue(ctx context.Context, s Scope, from, to time.Time, byCustomer bool) ([]RevenueSum, error)
	// CustomerCounts lists the customers that existed in the period, by id. ErrInvalid: the period is older than the history of counts.
	CustomerCounts(ctx context.Context, s Scope, from, to time.Time, p Page) ([]CustomerCounts, error)
}

// CustomerCounts says how many SIP users and access numbers a customer had in a period. The numbers of its rooms count too.
type CustomerCounts struct {
	Customer       Customer
	From           time.Time // the period's start, or that of the history if it is later
	Users, Numbers Count
}

// Count is a number of objects at a period's start, at its end, and at its highest.
type Count struct{ Opening, Closing, Peak int64 }

// MaxReportAccounts bounds the accounts of one statement.
const MaxReportAccounts = 1000

// LedgerTotals is an account's ledger in a period.
type LedgerTotals struct {
	Account Account
	Closing money.Amount // the balance at the period's end
	Sums    []EntrySum   // in no order; a kind and service may occur more than once
}

// EntrySum is the sum of ledger entries of one kind. Service, Billed and Late are set for EntryUsage only.
type EntrySum struct {
	Kind    EntryKind
	Service Service
	Count   int64
	Billed  time.Duration
	Late    int64 // entries whose xDR reached the database after the period's end
	Amount  money.Amount
}

// RevenueSum totals the charges and the carrier costs of usage records.
type RevenueSum struct {
	CustomerID   CustomerID
	CustomerName string
	Currency     string
	CostCurrency string // empty: the records have no cost
	Records      int64
	Carried      int64 // records of calls through a carrier
	Duration     time.Duration
	Amount       money.Amount
	Cost         money.Amount
}
