// Package mail sends mail by the SMTP server that the configuration names.
//
// [Mailer.SendAs] queues an e-mail and returns at once. Each customer has a daily quota and a share of the queue, and sign-in mail
// has room of its own (shares.go). E-mails wait in memory, and are tried again for a day: what must arrive needs a way to be sent
// again, for it is lost when the node stops.
package mail
