// Package program assembles the conclave command from the commands of the other packages. cmd/conclave starts it, and
// so does cmd/node, for scripts that use the former name "node".
package program
