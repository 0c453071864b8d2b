// Package program steers a call as a customer's program says, by the protocol of jambonz.
//
// A [Session] belongs to one call, which it knows as a [Line]. It asks the program for verbs and performs one after the other, in a
// goroutine of its own. A verb blocks until it is done, or its context is. Commands come from other goroutines: they replace the
// verbs, or happen beside them.
//
//	line.go      what a session needs of its call
//	session.go   its beginning and its end, and what another node needs to go on with it
//	flow.go      one verb after the other; the fallback
//	hooks.go     what the program is asked and told; teller.go keeps news in order
//	web.go       a program that is asked by HTTP; a script; the program of another call
//	socket.go    one that has a WebSocket
//	commands.go  commands to the call; update.go has them as jambonz writes them
//
// The verbs:
//
//	speaking.go    say, play, gather, dtmf, and what callers hear while they wait
//	dialing.go     dial, sip:refer
//	meeting.go     conference
//	queueing.go    enqueue, dequeue
//	listening.go   listen, voicemail
//
// # When the node is lost
//
// The next node goes on with the verb that was running. A verb that must not run twice, such as dial, is spent before it does
// anything. Then the next node only waits for the end of the conference that the call is in, and asks the verb's hook.
package program
