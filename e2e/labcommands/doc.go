// Package labcommands tests conclave lab as a user runs it: the real executable, each command in its own terminal, and
// their output.
package labcommands
