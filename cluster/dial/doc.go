// Package dial opens the TLS connections between nodes, over a network that a simulation can replace.
package dial
