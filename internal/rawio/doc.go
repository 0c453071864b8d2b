// Package rawio reads and writes sockets by system calls that Go's scheduler is not told of. That is safe because the sockets do not
// block: goroutines still wait in Go's poller, so deadlines and Close work as usual.
//
// The calls of package net wake the runtime's monitor thread whenever the process was idle, and that thread then polls every 20 µs.
// This costs a seventh of a REGISTER, and a fifth of an idle node's CPU time.
package rawio
