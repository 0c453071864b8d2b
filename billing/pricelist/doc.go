// Package pricelist reads the price lists of carriers, as their spreadsheets save them.
//
// [Read] takes the files, numbers and dates that package spreadsheet reads.
//
//	list.go      finds the table, and makes a [List] of it
//	columns.go   which column is which, by its heading
//	units.go     cents and seconds in a heading
//	currency.go  currencies in codes, words and signs
//	row.go       the price, status, intervals and dates of a row
//	codes.go     the prefixes in a cell: "49151, 49160-49163"
//	unread.go    titles, sections and cells without a field that may change a price
//	timeline.go  which row counts for a prefix, and from when
//
// Nothing is guessed, and nothing is dropped silently. A row that cannot be read, or can be read in two ways, is a [Problem], which
// says where it is and how to correct it. A column that may change prices and is not understood refuses the list. All other rows,
// columns and sheets that are not read are named in [List.Warnings].
package pricelist
