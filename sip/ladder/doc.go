// Package ladder keeps a summary of each call's SIP messages, from which a ladder diagram is drawn: the time, sender and
// receiver, the method or status, and a short summary of the SDP. It never keeps a body, a URI or credentials.
//
//	summary.go   summarizes a message
//	tracker.go   finds a message's call by its Call-ID
//	log.go       the bounded list of one call's messages
//	part.go      stores messages as a step of the call's trace
//	correlation.go   names a message's call for a capture server
//
// A call has several dialogs: with its caller, with carriers for outbound calls, and with the node of the conference.
// Each is a column of the diagram.
package ladder
