// Package bounded asserts that a parser does little work, whatever its input. Fuzz tests use it.
//
// Time is the processor time of the calling thread, so a busy machine does not fail a test.
// Allocation is counted for the whole process, so a test that uses this must not be parallel.
package bounded
