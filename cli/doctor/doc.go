// Package doctor checks whether a machine meets the needs of a node's configuration, and suggests a fix for each
// problem. It changes nothing, and removes anything that it created for a test.
//
// Checks are independent: after one has failed, the others still run.
package doctor
