// Package losses works out what a database still lacks after it has gone back in time. The alarm and the reconciliation of the
// ledgers both report its result. It does no I/O.
package losses
