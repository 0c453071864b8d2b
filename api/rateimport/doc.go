// Package rateimport plans the import of a price list into a tariff, for the API and for the command line.
//
//	options.go  the facts that a list does not state
//	parser.go   reads an uploaded list in a child process
//	plan.go     compares a list with a tariff's rates
//	report.go   summarizes a plan for the API
//
// Package pricelist reads the file. The caller stores the rates of the [Plan].
package rateimport
