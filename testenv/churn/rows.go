package churn

import (
	"context"
	"fmt"
	"maps"
	"strings"
)

// keys is a prime, so that as many changes in a row reach every key once.
const keys = 1009

// File is an open database. Its methods are called concurrently.
type File interface {
	// Write applies the next changes in one transaction, and returns the count of all changes.
	Write(changes int) (count int, err error)
	// Read returns that count and the rows, from one transaction.
	Read() (count int, rows map[string]string, err error)
	// Check is the database's own integrity check.
	Check() error
	Scrub(context.Context) error
	Close() error
}

// Change returns change n, from 0. An empty value deletes the row.
func Change(n int) (key, value string) {
	key = fmt.Sprint(n * 7919 % keys)
	word := fmt.Sprint("\x02\x05\x0a\x0d", n) // the types of SQLite's pages
	switch {
	case n%3 == 0:
		return key, ""
	case n%25 == 0:
		return key, strings.Repeat(word, 1500) // several pages
	}
	return key, strings.Repeat(word, 1+n%61)
}

// compare checks that a file has at least the committed changes, and exactly the rows that follow from its count.
func compare(f File, committed int) error {
	count, rows, err := f.Read()
	if err != nil {
		return fmt.Errorf("read the rows: %w", err)
	}
	want := map[string]string{}
	for n := max(0, count-keys); n < count; n++ {
		if key, value := Change(n); value != "" {
			want[key] = value
		}
	}
	if count < committed || !maps.Equal(rows, want) {
		return fmt.Errorf("wrong rows after %d changes, with %d committed: %d rows, want %d", count, committed, len(rows), len(want))
	}
	return nil
}
