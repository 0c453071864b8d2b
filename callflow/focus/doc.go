// Package focus serves the callers of other nodes in the conferences of this node. Package member is the other side.
//
// The ingress reserves a seat by RPC, and then calls the focus by SIP with a signed token ([InviteToken]). The ingress keeps the
// caller's dialog, stay and trace; the focus has the seat. Their call carries no audio, because the ingress mixes its own
// callers. If the ingress is an edge or cannot mix, it relays RTP and the focus mixes.
//
// The main files are:
//
//	protocol.go      the messages between ingress and focus
//	service.go       the RPCs about a caller; reservations.go has those about its seat
//	participant.go   the call from the ingress
//	opening.go       who may join outside the schedule; extensions.go stores extended ends
//	evacuator.go     moves conferences off a node that drains or stops
package focus
