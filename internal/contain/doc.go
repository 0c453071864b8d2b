// Package contain confines a panic to the call, conference or request in which it happens. Otherwise a panic in one
// goroutine would end the process, and every call with it.
//
// [Do] turns the panic into an error, logs its stack trace, and counts it. The caller of Do cleans up: it releases
// locks by defer, and ends the call, conference or request, because its state may be half changed. Nothing is retried.
package contain
