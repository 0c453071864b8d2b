package store

import "github.com/conclave-voice/conclave/store/money"

// Audit is the result of reconciling all money. Wrong is empty if everything adds up.
type Audit struct {
	Accounts int // number checked
	Records  int // number of xDRs checked
	Wrong    []Discrepancy
	Books    []BookSum
}

// Discrepancy is an account, a record or a ledger entry that does not add up.
type Discrepancy struct {
	Account AccountID
	Record  ParticipantID // empty: none is concerned
	// What names the failed check: an account's "balance" against its entries; its "reserved" amount against its open stays and leases; a
	// record's "charge" or "correction" against its entries; an entry whose "record" is missing or of another "account", or that is in the
	// wrong "book"; a record's "currency" against its account's; or a record that charges for an "outage" of its node.
	What string
	Says money.Amount // stored value
	Sum  money.Amount // expected value
}

// BookSum is the total of one of the carrier's books in one currency; positive is a gain. The books and account balances of a currency sum
// to zero.
type BookSum struct {
	Currency string
	Book     Book
	Sum      money.Amount
}
