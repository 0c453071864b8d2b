// Package transfer handles REFER, and INVITE with Replaces (RFC 3891), for the calls of all applications.
//
// The policy of the caller's conference decides what a received REFER does. In a two-party call, one party (the transferor) has the
// other (the transferee) connected to a target, as in RFC 5589. In a room, a moderator adds or removes a participant, as in RFC 4579.
// A customer application can also send a REFER, to make the peer call somebody.
//
// The transferee's phone sees nothing of a transfer. The target joins the bridge, whose focus then releases the transferor
// (conference.Attempt). After a failure the bridge is as it was. The target depends on the transferor's other call, which an attended
// transfer names by Replaces:
//
//	other call                   target
//	none (blind transfer)        a new call to the Refer-To
//	a bridge that is connected   its other party, which moves to this bridge
//	a bridge that still rings    the callee that rings; transferor and transferee move to that bridge
//	a call inside a trusted PBX  a new call to that PBX, with the same Replaces
//	anything else                a new call to the room or the number that the transferor has reached
//
// # Files
//
//	transfer.go       the service, and the actor of a transfer
//	transferor.go     a transfer at the transferor's call
//	requested.go      a transfer that a command asks for
//	replace.go        an attended transfer at the transferor's other call, on any node
//	subscription.go   NOTIFYs
//	moderator.go      a moderator's REFER
//	offered.go        a REFER that a customer application handles
//	referral.go       a REFER that we send
//	ownleg.go         an INVITE with Replaces by which a PBX moves its own leg to a new dialog
//	lampkey.go        one by which a phone picks up or retrieves a call
package transfer
