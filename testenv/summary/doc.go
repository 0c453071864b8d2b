// Command summary ends a run of scripts/test. It reads the output of go test -json from its standard input, and lists the
// slowest tests, the tests that did not run with their reasons, and all failures with their last messages.
package main
