// Package standby lets the calls of a site continue at another one, its standby site.
//
//	site a                                     its standby site b
//	Raft leader: sender ══ checkpoints, ═════► one node: receiver, replica
//	                       bindings, subscriptions  │ a is silent, and no witness has heard it
//	                                                ▼
//	each node: Guard ◄═══ results ════════════ each node: Adopter ──► custody ──► re-INVITE
//
// The copy is asynchronous, travels over mutual TLS, and stays in memory. An adopted call enters the standby site's Raft log, and is
// then taken over as after the failure of a node.
//
// A site that is wholly cut off looks dead, and no quorum spans both sites. Package siteloss decides when a takeover begins, and package
// ownership how each call still ends up with one owner.
//
// # Files
//
//	service.go    the parts of a node, and their RPC methods
//	sender.go     sends a site's changes; stream.go is their format
//	receiver.go   keeps the replicas of other sites, and takes a lost one over; replica.go is one of them
//	witnesses.go  collects the evidence that a site is lost; liveness.go has this node's, and fences.go that of endpoints
//	adopter.go    takes calls over; groups.go finds those that belong together, and results.go keeps the outcomes
//	plan.go       probes the parties of a call, so that none moves alone from a site that lives
//	hangups.go    decides whether a 481 means a hang-up
//	handback.go   returns subscriptions to a site that is back
//	guard.go      polls the outcomes for a node's own calls
//	trunks.go     probes the trunks of a replica's calls
package standby
