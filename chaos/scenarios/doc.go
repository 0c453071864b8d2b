// Package scenarios holds the built-in scenarios. Each is a file here, in the format of package scenario. docs/contributor/chaos.md
// has their results.
package scenarios
