// Package fanout queries several nodes in parallel, so that round trips and timeouts do not add up.
//
//	Each, Start   send to all nodes
//	All           returns all answers, in the order of the nodes
//	First         returns the first acceptable answer, and does not wait for dead nodes
//	ByArrival     yields the answers as they arrive
//	InOrder       yields them in the order of the nodes, for a search with preferences
//
// The caller sets the timeout, handles errors, and contains panics. All goroutines are waited for, so a query must return promptly when
// its context is cancelled, as those of package rpc do.
//
// A request that any node would carry out, but only one may, must go to one node after the other instead.
package fanout
