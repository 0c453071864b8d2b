// Package custody replicates the state of a node's answered calls in the site's Raft group, so that they can fail over to
// other nodes of the site.
//
// [Custody.Keep] replaces the state of a call, and [Custody.Release] removes it when the call has ended. A node hands a call to
// another with [Custody.Offer] or [Custody.Give].
//
// When a node fails, the others divide its calls by rendezvous hashing. That needs no messages, because all see the same
// Raft state. If two nodes claim the same call, the Raft group gives it to one. Calls with the same affinity go to the same node,
// and calls at a service address to the node that takes the address.
//
// # Ownership follows the endpoint's answer
//
// A takeover is tentative: the new owner leaves the state's version as it is. When the endpoint has accepted, it confirms by raising
// the version far beyond the old owner's ([Custody.Confirm]). An old owner that is alive and sees another owner with its own version
// takes the call back (reclaim.go). Both steps are Raft entries, so one of the two nodes wins.
//
// The states are encrypted in the Raft log (package envelope). After a key rotation, each node encrypts its calls again.
//
// Replication is asynchronous. A node that fails loses the changes of its last milliseconds: those that gather, and those under way.
// [Custody.Replicated] waits for a change that must not be lost.
//
// peers.go has the RPCs that hand calls, and SIP requests for them, to another node. scout.go finds a node that reaches a trunk,
// witness.go tells when a failed one was last heard, and losses.go reports the calls that a stop has ended.
package custody
