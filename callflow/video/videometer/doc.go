// Package videometer charges a call's video, keeps it within the account's limits, and records its quality.
//
// The meter samples the call's sfu.Peer on each tick. When pictures flow, it begins a call.Extra, dated back to the first of them, so
// that nobody waits for the database. If that is refused or its money runs out, the meter suspends the peer and keeps trying while
// the participant wants video. The call itself renews, settles and fails over the stay, so the meter has no state to save.
package videometer
