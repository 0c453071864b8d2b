// Package rendezvous ranks nodes for a key by rendezvous hashing. All nodes compute the same order, each key gives another, and a node
// that comes or goes moves no other node's keys. Nodes of different releases must rank alike, so neither hash may change.
package rendezvous
