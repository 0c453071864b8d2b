// Package stack spares short-lived goroutines the cost of growing their stacks.
//
// A goroutine starts with a few kilobytes. Each time that it runs out, the runtime doubles the stack, and copies and adjusts all its
// frames. A call starts a goroutine for each event, and each would do that several times, deep in its work.
package stack
