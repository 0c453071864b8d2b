// Package queueing orders the calls that wait in a queue.
package queueing
