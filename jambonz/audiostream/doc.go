// Package audiostream streams a call's audio to a customer application over a WebSocket, and plays the audio that it sends back.
//
//	stream.go   a stream, as the mixer and the stream's owner see it
//	intake.go   limits on incoming audio, and each customer's quota
//	playout.go  the buffer for the application's audio
//	jambonz.go  the jambonz format: linear PCM in binary frames
//	twilio.go   the format of Twilio Media Streams: JSON with µ-law
//
// The mixer never waits for an application. Audio that the application does not read within two seconds is dropped.
package audiostream
