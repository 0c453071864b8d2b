// Package churn tests that scrubbing leaves a database file intact, beside writers and readers and across kill -9.
//
// The writers apply a fixed series of changes, and store their count in the same transaction. So the count determines every row.
package churn
