// Package dbcheck runs the store's contract and a contention load in a scratch database of an operator's server, and prints a verdict.
package dbcheck
