// Package standby lets the calls of a site continue at another one, its standby site.
//
//	site a                                     its standby site b
//	Raft leader: sender ══ checkpoints, ═════► one node: receiver, replica
//	                       bindings                 │ a is silent, and no witness has heard it
//	                                                ▼
//	each node: Guard ◄═══ results ════════════ each node: Adopter ──► custody ──► re-INVITE
//
// The copy is asynchronous, travels over mutual TLS, and stays in memory. An adopted call enters the standby site's Raft log, and is
// then taken over as after the failure of a node.
//
// # The endpoint decides
//
// A site that is wholly cut off looks dead, and no quorum spans both sites. But an endpoint refuses a request whose CSeq is below the
// last one (RFC 3261 section 12.2.2), so each dialog has an arbiter:
//
//  1. A node that has lost contact with the standby site fences its calls by a re-INVITE whose CSeq leaps ahead. That happens
//     before the standby site may begin (see timing), so a site that still reaches its callers keeps them.
//  2. The standby site's re-INVITE has a smaller leap. If it fails, that site does nothing more to the call. But it passes the
//     fence of a site whose SIP address has answered during the partition, and then no more.
//  3. If it succeeds, a second one leaps past every CSeq that the old site may use.
//
// Until contact is back, the old site sends no BYE to an endpoint that may have moved, and its usage records for those are provisional.
// Package call has both sides of this for one call.
//
// # Files
//
//	service.go    the parts of a node, and their RPC methods; timing.go has their timeouts
//	sender.go     sends a site's changes; stream.go is their format
//	receiver.go   keeps the replicas of other sites, and takes a lost one over; replica.go is one of them
//	detector.go   decides that a site is lost; witnesses.go collects the evidence, and liveness.go has this node's
//	adopter.go    takes calls over; groups.go finds those that belong together, and results.go keeps the outcomes
//	plan.go       probes the parties of a call, so that none moves alone from a site that lives
//	guard.go      polls those for a node's own calls; contact.go decides when contact has lapsed
//	trunks.go     probes the trunks of a replica's calls
package standby
