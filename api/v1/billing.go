package v1

import "github.com/conclave-voice/conclave/store/money"

// Audit is the result of reconciling all financial records.
type Audit struct {
	Accounts int           `json:"accounts" doc:"Number of accounts checked"`
	Records  int           `json:"records" doc:"Number of usage records checked"`
	Wrong    []Discrepancy `json:"wrong" nullable:"false" doc:"Discrepancies; empty if everything reconciles"`
	Books    []BookSum     `json:"books" nullable:"false" doc:"The operator's side of all ledger entries"`
	Lost     []string      `json:"lost,omitempty" doc:"What the database has lost in a failover or restore, until that alarm is acknowledged"`
	Pending  []string      `json:"pending,omitempty" doc:"What it lacks until a stopped node returns"`
}

// Discrepancy is an account, a usage record or a ledger entry that does not add up.
type Discrepancy struct {
	AccountID string       `json:"accountId"`
	XDRID     string       `json:"xdrId,omitempty"`
	What      string       `json:"what" enum:"balance,reserved,charge,correction,record,account,currency,book,outage" doc:"See docs/operator/billing.md"`
	Says      money.Amount `json:"says" example:"10.00"`
	Sum       money.Amount `json:"sum" example:"9.97"`
}

// BookSum is the total of one of the operator's books.
type BookSum struct {
	Currency string       `json:"currency" example:"USD"`
	Book     string       `json:"book" enum:"revenue,payments,adjustments"`
	Sum      money.Amount `json:"sum" doc:"Positive if the book has gained. The books and account balances of a currency sum to zero" example:"1249.90"`
}

// SettledStays is the number of settled stays.
type SettledStays struct {
	Stays int `json:"stays"`
}
