// Package hairpin connects an outbound call to one of our own numbers or rooms, without a carrier.
//
// The node calls itself. The outbound call is authorized and charged like any other, and the number's application gets an ordinary
// inbound call. Their SIP messages stay in the process (signaling.Internal), and their RTP goes to the node's own address. So no
// call rule applies, nobody outside can forge such a call, and the caller's identity is passed in memory. The audio is L16, unless
// package peermedia finds two endpoints with one codec.
//
// # Loops
//
// Each hairpin halves the call's remaining hops. So numbers that are forwarded to one another end with 483 after at most eight
// rounds, and the first round leaves enough hops for the proxies on the way to a phone.
//
// # Failover
//
// The two calls have a checkpoint each, and may fail over to different nodes. The node with the outbound call claims the inbound
// one and re-INVITEs it; the inbound call only waits.
//
// No endpoint can refuse that takeover, and the old node may only be cut off. So a hairpin follows its caller: it moves only after
// that call has moved or ended, and the old node takes both back together. Otherwise the parties would talk on through the old hairpin,
// while an idle copy is charged in its place.
//
//	hairpin.go    the outbound call's INVITE, and its admission
//	end.go        the part that links the two calls, and passes hold, identities and outages on
//	claim.go      lets another party take the hairpin's place in a bridge
//	transfer.go   calls a destination that takes that place
//	failover.go   brings them together again
package hairpin
