// Package report makes the monthly reports: a customer's statement, and the operator's revenue, carrier cost and margin.
//
// The database sums (store.Reports); this package arranges and rounds. A [Statement] follows the ledger: each entry belongs to the
// month of its time, so a month's closing balance is the next month's opening balance. [Revenue] follows the usage records instead,
// by their end and after their corrections, so that a call's charge and its cost are always in the same month.
package report
