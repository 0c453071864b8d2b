// Package node runs the real conclave executable for tests. All test processes share one build, with the race
// detector if the test has it. Each node has ports and a data directory of its own, and can be killed, stopped and
// started again.
//
// A data race or a panic in a node's log fails the test, whatever the test looks at.
package node
