// Package member keeps a call in its conference through moves and failures. It is the ingress side of a conference; package
// focus is the other.
//
// Every call has a [Member]. An application gives it a room and calls [Member.Join]. The member then locates the focus, gets
// a seat, authorizes the stay and connects the audio. It reports [Joined], [Changed] and [Left] as events of the call. The
// room's conference.Policy decides about answering, announcements and billing.
//
//	outside ──► joining ◄──► joined
//	   ▲───────────┴───────────┘
//
// # Seats
//
// A seat is local, or at another node. The ingress mixes its callers in either case, and the nodes exchange voices over
// media links (conference.Branch). Only if the ingress is an edge or cannot mix does it relay RTP to the focus. An edge mixes
// the calls whose audio an application needs.
//
// When the focus is lost, the caller gets a seat at the next one, with the same stay, role and mutes; callers hear one another
// meanwhile. In a planned move the caller holds both seats for a moment, and hears no break.
//
// # Files
//
//	service.go, quality.go       the members of a node, and RPCs about them
//	shed.go                      chooses the calls that leave an overloaded node
//	member.go, events.go         the interface for call handlers
//	part.go                      reacts to the events of the call
//	leave.go                     leaving, and refusals
//	fingerprint.go               what a ban recognizes a caller by
//	peer.go                      the call to the second party of a bridge
//	callee.go                    that party's wait for its caller, after its answer
//	identity.go, message.go      the identities shown to its parties; their instant messages
//	intercom.go                  whether one of them may have answered by itself
//	bridge.go                    their media, for package peermedia
//	locate.go, router.go         find and enter a conference; package journey decides the next step
//	move.go                      moves to another focus; suspects.go remembers unreachable nodes
//	audio.go, video.go           the conference that the caller hears and sees
//	seat.go                      the seat interface, and the local seat
//	focusleg.go                  the call to a focus, for mixedseat.go and relayedseat.go
//	rpcqueue.go, commands.go     ordered RPCs to a focus; commands that are retried
//	focuswatch.go, monitor.go    detect the loss of a focus; successor.go leaves one that its site has replaced
//	outage.go                    the time without a conference or without the other party, which is free if the call ends in it
//	unserved.go                  the outages that are our fault, of which the long ones are always free
//	unreachable.go               tells a party that is cut off from one that is silent
//	lostparty.go                 tells the other party of a hang-up that a fault has hidden from it
//	rehome.go                    moves a bridge whose home site is lost
//	cover.go                     a stay for a call that the other party's record no longer covers
//	unheard.go                   DTMF that a lost focus has missed
package member
