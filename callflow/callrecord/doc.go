// Package callrecord decides which phone calls are recorded: by a user's button, or always for a user or a queue.
//
// It starts no recording itself. Each leg of a bridge has a part that tells the focus its roster.RecordRequest, and the focus records
// while its two parties want and allow that. The request belongs to the leg, so transfer, pickup, park and failover need no code here.
// Package rights decides whether a leg may make one.
//
// # Hairpins
//
// A conversation may span several bridges. Within one customer, each end of a hairpin repeats the request of the party beyond it, and
// only the caller's bridge records:
//
//	caller ══ bridge (records) ══ outbound end ── inbound end ══ bridge (delegates) ══ callee
//
// A hairpin that leads to no person, but to a mailbox, a queue or a room, bars the recording. Between two customers nothing passes
// but that a mailbox asks for its PIN: each records for itself, as it would over a carrier.
//
//	part.go      the request of a leg, and its checkpoint
//	hairpin.go   what the ends of a hairpin tell each other
//	button.go    the Record key, the switchboard's command, and the softphone's display
package callrecord
