package v1

import (
	"time"

	"github.com/conclave-voice/conclave/store/money"
)

// Statement has the balances and movements of a customer's accounts in a month.
type Statement struct {
	CustomerID   string             `json:"customerId"`
	CustomerName string             `json:"customerName"`
	Month        string             `json:"month" example:"2026-03"`
	Zone         string             `json:"zone" example:"Europe/Berlin"`
	From         time.Time          `json:"from" doc:"Start of the month, inclusive"`
	To           time.Time          `json:"to" doc:"End of the month, exclusive"`
	AsOf         time.Time          `json:"asOf" doc:"When the ledger was read. Before the month's end, the statement is preliminary"`
	Accounts     []AccountStatement `json:"accounts" nullable:"false"`
	Totals       []StatementSummary `json:"totals" nullable:"false" doc:"The sums of the accounts' lines, for each currency"`
	LateRecords  int64              `json:"lateRecords" doc:"Usage records that reached the database after the month's end"`
	MoreEntries  bool               `json:"moreEntries,omitempty" doc:"Only the first 1,000 entries are itemized. The lines count all"`
}

// AccountStatement is one account's part of a statement.
type AccountStatement struct {
	AccountID   string `json:"accountId"`
	AccountName string `json:"accountName"`
	Removed     bool   `json:"removed,omitempty"`
	StatementSummary
	Entries []StatementEntry `json:"entries" nullable:"false" doc:"The top-ups, refunds and adjustments, by time"`
}

// StatementSummary leads from an opening balance to a closing balance.
type StatementSummary struct {
	Currency string          `json:"currency" example:"EUR"`
	Digits   int             `json:"digits" doc:"Decimal places of the rounded amounts" example:"2"`
	Lines    []StatementLine `json:"lines" nullable:"false" doc:"The last is the closing balance, and the sum of all the others"`
}

// StatementLine is a balance, or the sum of the ledger entries of one kind.
type StatementLine struct {
	Kind          string       `json:"kind" enum:"opening-balance,top-ups,charges,corrections,refunds,adjustments,rounding,closing-balance"`
	Service       string       `json:"service,omitempty" doc:"Of charges" example:"conferencing"`
	Count         int64        `json:"count,omitempty" doc:"Number of ledger entries"`
	BilledSeconds int64        `json:"billedSeconds,omitempty" doc:"Of charges, before corrections"`
	Amount        money.Amount `json:"amount" doc:"Exact. Negative amounts lower the balance. Zero for rounding" example:"-12.6034"`
	Rounded       money.Amount `json:"rounded" doc:"Rounded to the currency's usual digits" example:"-12.60"`
}

// StatementEntry is a ledger entry that a statement itemizes.
type StatementEntry struct {
	ID     string       `json:"id"`
	At     time.Time    `json:"at"`
	Kind   string       `json:"kind" enum:"top-up,refund,adjustment"`
	Amount money.Amount `json:"amount"`
	Reason string       `json:"reason"`
}

// Revenue is what a month's usage in one currency was charged, and what carriers charged for it.
type Revenue struct {
	Month            string        `json:"month" example:"2026-03"`
	CustomerID       string        `json:"customerId,omitempty" doc:"By customer only"`
	CustomerName     string        `json:"customerName,omitempty"`
	Currency         string        `json:"currency" example:"EUR"`
	Records          int64         `json:"records" doc:"Number of usage records, without those of video and transcription"`
	DurationSeconds  int64         `json:"durationSeconds"`
	Revenue          money.Amount  `json:"revenue" doc:"Charges after corrections"`
	Cost             money.Amount  `json:"cost" doc:"Carrier cost in the same currency"`
	OtherCosts       []Cost        `json:"otherCosts,omitempty" doc:"Carrier cost in other currencies"`
	Margin           *money.Amount `json:"margin,omitempty" doc:"Revenue minus cost. Absent if there are costs in other currencies"`
	CallsWithoutCost int64         `json:"callsWithoutCost,omitempty" doc:"Calls whose carrier had no price; their cost is missing"`
}

// Cost is an amount that carriers charged.
type Cost struct {
	Amount   money.Amount `json:"amount"`
	Currency string       `json:"currency"`
}
