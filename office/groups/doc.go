// Package groups knows the state of ring groups and queues: which agents have logged in, which members are free and for how long, and
// which callers wait. It reads only the node's memory, which has that state of all reachable nodes.
//
// Package outbound rings a group's members, and package queue serves the callers of a queue.
package groups
