// Package run executes a scenario. It adds rooms to a system, starts the callers, injects the faults on schedule,
// repairs everything, hangs up the callers, waits until the system is idle, and returns the observations.
//
// The main files are:
//
//	run.go       the sequence of a run
//	users.go     plays the plans of users, office and load; loadrooms.go: the rooms of a load
//	timeline.go  the fault schedule; aims.go: faults that wait for a step
//	watch.go     observations while callers talk
//	rest.go      leftovers after the end
//	books.go     the database's final state
//	sights.go    when rows were first seen, for nodes with wrong clocks
//
// Whatever happens, [Run] stops everything that it started and repairs all its faults before it returns.
//
// # Goroutines
//
// Each place in a room has one that calls, stays and calls again. Each fault has one. Four more observe. A load has
// one for each node, besides those of package users. Each payment has one, and the watchers of the database and
// of recordings have three. Run waits for all.
package run
