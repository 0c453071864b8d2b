// Package intake is the overload control of call setup (RFC 5390, RFC 6357). It decides before any work is spent on a new call.
//
// New calls have the lowest priority in a node. While its processors are busy, they wait in a [Queue], so running calls,
// answered callers, BYE and CANCEL all go first. The queue takes turns among the parties that send calls, so a party's burst delays
// only its own calls.
//
// As in CoDel, the delay tells a burst from overload. A call in a burst may wait for seconds, and merely rings longer. Once a party's
// queue has not been empty for a while, its calls wait only briefly, and are refused in time for the carrier to try another node.
//
//	lanes.go   the order of the waiting calls, and their refusal (pure)
//	queue.go   waiting and pacing
//	busy.go    whether the processors have time for a call
package intake
