// Package nodes has the operations on the cluster itself: its overview, drains and removals, journals, codecs and the first-run
// checklist.
package nodes
