// Package pacing has the pauses of loops that poll or retry: a sleep that a context ends, and exponential backoff.
package pacing
