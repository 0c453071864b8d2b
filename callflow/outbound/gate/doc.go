// Package gate authorizes outbound calls and referrals.
//
// [Gate.Authorize] is the only source of a [Permit], and nothing is originated or referred without one. It checks the hops and, through
// package billing, the account's state, funds, destinations, price limit, concurrent calls and daily spending. Calls that cost nothing
// pass it too.
package gate
