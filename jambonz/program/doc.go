// Package program runs a customer application on a call, by the jambonz protocol.
//
// A [Session] belongs to one call, which it controls through a [Line]. It requests verbs from the application, and performs
// them in order in its own goroutine. A verb blocks until it is done or its context ends. Commands come from other
// goroutines: they replace the verbs, or run beside them.
//
//	line.go         the interface to the call
//	session.go      a session's start and end, and its replicated state
//	core.go         the lock, goroutines and clock that all parts of a session share
//	flow.go         the queue of verbs
//	perform.go      dispatches each verb; falls back to the application's next source
//	commands.go     commands to the call; update.go parses their jambonz form
//	failover.go     continues a verb and its hooks at the next node
//	hooks.go        requests and notifications to the application; notifier.go keeps notifications in order
//	payloads.go     the fields about the call in those
//	outbound.go     the statuses of an outbound call until its answer
//	web.go          transports: HTTP, a script, and the application of a parent call
//	socket.go       the WebSocket transport; tunnelled.go lets it use a WebSocket that the application has opened
//	connections.go  each customer's quota of connections
//
// Each group of verbs has its own type:
//
//	ivr.go, dtmf.go  say, play, gather, dtmf, and the treatment of waiting callers
//	speech.go        speech input for gather; transcription.go has transcribe
//	dialing.go       dial; capture.go reports the callee's DTMF
//	referring.go     sip:refer
//	split.go         the command that redirects both parties of a dial
//	bridgehooks.go   referHook and onHoldHook
//	sip.go           alert, sip:request
//	dubs.go          dub
//	conference.go    conference
//	queueing.go      enqueue, dequeue
//	streams.go       listen
//	voicemail.go     voicemail
//
// # Failover
//
// The next node restarts the verb that was running. A verb that must not run twice, such as dial, is consumed before it has
// any effect. The next node serves the verb's other hooks until the call leaves its conference, and then calls its action hook.
//
// # Tests
//
// A test is a scenario (scenario_test.go): verbs, the caller's actions, and the expected transcript with exact times.
package program
