// Package fault has mistakes that can be planted into the program on purpose. A check that never
// fails proves nothing: with these one can see that the tests and conclave chaos find mistakes.
//
// The ordinary program has none of this. Without the build tag "faults", [Planted] is a constant
// false and [Clock] is the system's, so the compiler leaves the mistakes out. With the tag, the
// environment plants them:
//
//	CONCLAVE_FAULT=echo-heard     one mistake, by its name
//	CONCLAVE_FAULT_CLOCK=FILE     a wrong clock, as the file says, also when the file is replaced
//
// To add a mistake, add its name here and in planted.go, a condition where the mistake is made, and a line in
// scripts/faults with the test that must find it.
package fault
