// Package storetest runs the store's contract in tests, and gives them copies of a prepared SQLite file.
package storetest
