// Package video wires up a node's video forwarding: its ports, its links to other nodes, its load shedding and its metrics.
package video
