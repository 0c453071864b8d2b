// Package conclave is the root of Conclave, a conferencing cluster. Its tests check the architecture and the links in the docs.
// ARCHITECTURE.md is the map of the code, and the program is cmd/conclave.
package conclave
