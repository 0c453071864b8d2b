// Package leg is one call leg, inbound or outbound: the SIP dialog with an endpoint, its media, prompts and DTMF.
// Applications own legs, and see neither SIP nor RTP.
//
// The main files are:
//
//	leg.go          a leg, and the interface of its application
//	incoming.go     answers a call
//	outgoing.go     originates a call
//	early.go        its early dialogs, and the choice of one; earlyaudio.go receives that one's audio
//	state.go        saves a leg; takeover.go resumes it at another node after a failover
//	replace.go      continues a leg in a new dialog: of a browser that has reconnected, or of a PBX
//	internal.go     a leg to another leg of the same node
//	negotiation.go  SDP offer and answer
//	presence.go     media timeout, and the probes of a silent endpoint
//	turns.go        the event loop
//
// # Events
//
// DTMF and finished prompts come from the media tick, re-INVITEs and BYEs from the dialog. They wait in bounded queues,
// and wake the leg. One goroutine at a time passes them to the application in order, and ends when the queues are empty.
// That goroutine owns the application's state.
package leg
