package store

import (
	"errors"

	"github.com/conclave-voice/conclave/internal/refusal"
)

// The errors that callers tell apart with errors.Is. Implementations wrap them
// with what was being done.
var (
	// ErrNotFound: no such row, or none that the scope may see.
	ErrNotFound = errors.New("not found")
	// ErrConflict: a unique name, number or code is taken; the text names it.
	ErrConflict = errors.New("already exists")
	// ErrInUse: the row cannot be removed while others refer to it.
	ErrInUse = errors.New("in use")
	// ErrStaleEpoch: a write of a focus that has been replaced by one with a
	// higher epoch. The writer must stop hosting the conference.
	ErrStaleEpoch = errors.New("stale epoch")
	// ErrInsufficientFunds: balance plus credit limit, less what is reserved,
	// does not cover the amount.
	ErrInsufficientFunds = refusal.Mark(errors.New("insufficient funds"), "", "no-funds")
	// ErrCallsAtOnce: the account has reached its limit of concurrent outbound calls.
	ErrCallsAtOnce = errors.New("the account has reached its limit of concurrent outbound calls")
	// ErrCallsADay: the account has reached its daily spending limit for outbound calls.
	ErrCallsADay = errors.New("the account has reached its daily spending limit for outbound calls")
	// ErrAccountFull: the account has reached its participant limit.
	ErrAccountFull = errors.New("the account has reached its participant limit")
	// ErrClosed: the participant, reservation or conference has already ended.
	ErrClosed = errors.New("already ended")
	// ErrVersion: the row was changed since it was read (optimistic lock).
	ErrVersion = refusal.Mark(errors.New("modified concurrently by someone else"), "", "changed-meanwhile")
	// ErrNoFreeCode: no unused access code was found in the code space; use
	// longer codes.
	ErrNoFreeCode = errors.New("no free access code")
	// ErrRandomOnly: a customer hit upon too many codes of others, and gets random ones for some
	// time; the text says until when.
	ErrRandomOnly = refusal.Mark(errors.New("only random access codes"), "", "random-codes-only")
	// ErrInvalid: a value cannot be stored. The text names the field, the value and the fix. Retrying does not help.
	ErrInvalid = errors.New("invalid")
	// ErrSchema: the database schema is missing, or too old for this release; Migrate fixes that.
	ErrSchema = errors.New("the database schema is missing or too old")
	// ErrUnreached means that the store, or its part with the requested data, is unreachable or rejects all requests. The query is not at
	// fault.
	ErrUnreached = errors.New("the database is unreachable")
	// ErrNotAsked: the query was not sent, and so had no effect.
	ErrNotAsked = errors.New("the query was not sent to the database")
)

// Answered reports whether err (or nil) is a definite answer of the store. Any other error means that the store was unreachable, too slow
// or not ready: a retry may help, and a write may have taken effect.
func Answered(err error) bool {
	if err == nil {
		return true
	}
	for _, answer := range []error{ErrNotFound, ErrConflict, ErrInUse, ErrStaleEpoch, ErrInsufficientFunds, ErrCallsAtOnce, ErrCallsADay, ErrAccountFull, ErrClosed,
		ErrVersion, ErrNoFreeCode, ErrRandomOnly, ErrInvalid} {
		if errors.Is(err, answer) {
			return true
		}
	}
	return false
}
