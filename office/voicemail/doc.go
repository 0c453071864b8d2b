// Package voicemail is the application behind the voice mail codes: a caller leaves a message, or a user listens to the messages.
// Package mailbox has the data, and package menu decides what happens next.
//
// The calls are free. After a failover a message is continued without a prompt, and the menu starts again with the counts.
package voicemail
