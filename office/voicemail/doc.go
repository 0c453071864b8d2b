// Package voicemail is the application behind the voice mail codes: a caller leaves a message, or a user listens to the messages.
// Package mailbox has the data, and package menu decides what happens next.
//
// The calls are free. After a failover a message is continued without a prompt, and the menu starts again with the counts.
//
//	voicemail.go   finds the mailbox of a call
//	session.go     performs the effects of the menu
//	sounds.go      greetings and messages as the caller hears them
//	recorder.go    records a message or a greeting
package voicemail
