// Package journalcopies carries the copies of journals (store/journal/mirror) between nodes by RPC, and orders the mirrors.
package journalcopies
