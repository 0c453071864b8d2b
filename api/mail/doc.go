// Package mail sends e-mail through the configured SMTP server.
//
// [Mailer.SendAs] queues an e-mail and returns at once. Each customer has a daily quota and a share of the queue, and sign-in
// e-mail has reserved capacity (shares.go). Delivery is retried for a day. The queue is in memory and is lost when the node stops,
// so users must be able to request any important e-mail again.
//
// With a [Letterhead], an e-mail also gets an HTML part and an embedded logo (letterhead.go).
package mail
