// Package fault injects bugs into Conclave on purpose. A check that never fails proves nothing: injected bugs show that
// the tests and conclave chaos detect them.
//
// An ordinary build has none of this. Without the build tag "faults", [Planted] is a constant false and [Clock] is the
// system clock, so the compiler drops the bugs. With the tag, the environment injects them:
//
//	CONCLAVE_FAULT=echo-heard     one bug, by its name
//	CONCLAVE_FAULT_CLOCK=FILE     a skewed clock, as set in the file, which may be replaced at run time
//
// To add a bug, add its name here and in planted.go, a condition at the place of the bug, and a line in scripts/faults
// with the test that must detect it.
package fault
