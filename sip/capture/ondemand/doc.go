// Package ondemand captures the SIP of one user, number or carrier at all nodes for some minutes, and merges it into one file.
//
// Each node has a [Recorder], which sees all its SIP messages. While no capture runs, that costs one atomic load. Otherwise a [Filter]
// selects messages, and all later ones with their Call-IDs follow. They are masked before they are stored, and stay in the node's memory.
//
// No node owns a capture, and the database knows none. The [Coordinator] of whichever node serves the API sends each command to all
// nodes, and adds up their parts. A node that misses the start or restarts has no part, and is named as missing.
package ondemand
