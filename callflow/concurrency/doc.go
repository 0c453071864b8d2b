// Package concurrency limits the concurrent calls of an account, a call link or an address, in the whole cluster.
//
// Each node counts its own calls in memory, and asks the others when a call with a limit arrives. So limits hold without the
// database, and calls without one cost nothing. A node that does not answer in time is left out, so each side of a partition has
// the whole limit.
package concurrency
