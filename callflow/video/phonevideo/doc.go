// Package phonevideo is the signalling of SIP phones' video. A call gets its part only when either end offers video.
//
// The room of a call is known only after the IVR. So video in a first offer is refused, and offered back by a re-INVITE when the caller
// joins a room with video. Until then it takes no port, and all other calls see no difference. A call between two users has video
// from the start, or from when either turns a camera on.
//
// The parties of a bridge tell each other their phones' formats through the roster. Each then brings its own phone to the same choice, so
// neither waits for the other, and a transfer or a failover needs no protocol of its own.
//
//	service.go      attaches the part
//	choice.go       decides whether a phone has video, and in which format; wish.go is what the other party is told
//	negotiation.go  offers and answers, on the dialog's goroutine
//	part.go         follows the call's room, and sends re-INVITEs and INFO, on the call's turn
//	checkpoint.go   failover
package phonevideo
