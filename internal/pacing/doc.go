// Package pacing paces loops that poll, retry or wait for work: sleeps and ticks that a context ends, backoff, and wake-ups.
package pacing
