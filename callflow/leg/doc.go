// Package leg is one telephone at the end of a call: its SIP dialog, its media, what it hears, and what
// it presses. It makes no difference who has called. Applications own legs, and see neither SIP nor RTP.
//
//	leg.go          a leg, and what its application is told
//	incoming.go     answers a call
//	outgoing.go     makes a call
//	kept.go         what another node needs to go on with the leg, and how it does
//	sealed.go       the keys of an encrypted call in that
//	replace.go      goes on with a browser that has come back
//	negotiation.go  offers and answers
//	address.go      which address the telephone is told to send its RTP to
//	audio.go        what the telephone hears and presses
//	transfer.go     the telephone wants its call transferred
//	digits.go       keys that a telephone sends in two ways
//	presence.go     whether the telephone is still there
//	turns.go        one thing at a time: the goroutine that handles what happens
//
// # Events
//
// Keys and finished prompts come from the media tick, re-INVITEs and BYEs from the dialog. They wait in
// bounded queues, and wake the leg. One goroutine at a time tells the application, in turn, and ends when
// there is nothing left to tell. That goroutine owns the application's state.
package leg
