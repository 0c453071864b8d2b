// Package audiostream takes audio to a program by a WebSocket, and back.
//
//	stream.go   a stream, as the mixer's tick and its owner see it
//	intake.go   limits on what programs send, and each customer's share
//	playout.go  what the program has sent, until it is heard
//	jambonz.go  one format: linear PCM in binary frames
//	twilio.go   the other: Twilio's Media Streams, JSON with µ-law
//
// The tick waits for no program. What that does not take within two seconds is dropped.
package audiostream
