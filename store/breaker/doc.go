// Package breaker is a circuit breaker in front of the database: once it is known to be unavailable, callers do not wait for it.
//
// A query that fails opens the breaker. A slow one does not, because it may be waiting for a connection of this node, or for the
// row of one busy account. Instead it has the database pinged, outside all queues. The breaker opens if that ping fails, or if
// queries about different things keep timing out while none is answered.
//
// While it is open, queries fail at once with ErrOpen. A background goroutine probes the database periodically, so no caller waits
// for that. When the database responds, the breaker closes. If it soon opens again, it stays open longer each time, up to a limit.
// This happens if the database answers only cheap queries.
//
// "Not found" and "insufficient funds" are answers, not failures.
package breaker
