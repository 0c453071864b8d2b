// Package component runs the long-lived parts of a node, and has the form of their metrics.
package component
