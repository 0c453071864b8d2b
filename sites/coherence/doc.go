// Package coherence hides from programs that calls are decided from each node's replica, and recorded through its journal.
//
// Before the API answers a write, it announces the changed rows to the reachable nodes. They then read these rows from the
// database, until their replicas have them. Before the API reads what calls have written, such as a balance, it has the reachable
// nodes deliver their journals. Both waits are bounded, so a stalled node delays an answer and never fails it.
//
// Announcements come only from the members of a node's cluster. A node that shares its database with any other node
// cannot rely on them ([Coordinator.Informed]).
package coherence
