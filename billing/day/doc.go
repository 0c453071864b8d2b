// Package day tests billing end to end, and has no other code. It simulates a day of calls on three nodes that crash,
// lose the database and have their clocks changed, and compares the cost of each stay with a slow and simple model.
//
//	day_test.go       a day: its accounts and callers, and the invariants at its end
//	troubles_test.go  the injected faults
//	caller_test.go    a caller; moving_test.go: failover of its call
//	truth_test.go     the true course of a stay, compared with its records
//	model_test.go     prices, by docs/operator/billing.md
//	accounts_test.go  which callers pay, and which are refused
//	node_test.go      a node: the real billing, journal, local replica and recovery
//	site_test.go      the state that a site's nodes share: calls and conferences
//	dblink_test.go    a node's connection to the database
//	clock_test.go     a node's clock, which can be set
//	history_test.go   the output of a failed test
//
// The test runs in a testing/synctest bubble, so a day takes a few seconds. To repeat a day:
//
//	go test ./billing/day -run TestDay -v -seed 7 -stays 10000
package day
