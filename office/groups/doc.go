// Package groups knows the state of groups: which agents have logged in, which members are free and for how long, which callers wait,
// and which night keys are on. It reads only the node's memory, which has that state of all reachable nodes.
//
// Package outbound rings a group's members, and package queue serves the callers of a queue.
package groups
