// Package procs keeps an idle node on one processor of Go's scheduler (GOMAXPROCS), and gives it all of them back when it has work.
//
// While a processor is free, each goroutine that becomes runnable wakes another thread, which looks for work and goes back to sleep.
// An idle node only passes small messages from goroutine to goroutine, so those threads cost it more than the messages do.
//
// Audio gets the processors before its first tick, by [Need]. Other work gets them when [Run] next measures the CPU time.
// The state is global, as GOMAXPROCS is.
package procs
