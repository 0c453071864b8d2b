package store

import "github.com/conclave-voice/conclave/store/money"

// Audit is what came of adding up everything that has to do with money. All is well if
// nothing is Wrong.
type Audit struct {
	Accounts int // that were looked at
	Records  int // xDRs, likewise
	Wrong    []Discrepancy
	Books    []BookSum
}

// Discrepancy is an account, a record or a ledger entry that does not add up.
type Discrepancy struct {
	Account AccountID
	Record  ParticipantID // empty: none is concerned
	// What is wrong: the "balance" of an account, against its entries; what it has "reserved",
	// against its open stays and leases; the "charge" or the "correction" of a record, against its entries; or
	// an entry whose "record" is missing, or is of another "account", or that is in the wrong
	// "book"; or the "currency" of a record, which is not its account's; or a record that charges for the "outage" of its node.
	What string
	Says money.Amount // what the row says
	Sum  money.Amount // what it should be
}

// BookSum is what a book of the carrier has had, in one currency: above zero it has gained.
// With the balances of the accounts in that currency, all books come to zero.
type BookSum struct {
	Currency string
	Book     Book
	Sum      money.Amount
}
