// Package webhook tells customers of events, by HTTP requests that are signed as in Standard
// Webhooks 1.0 (https://www.standardwebhooks.com). docs/webhooks.md is for receivers.
//
// The store writes an event in the same transaction as what has happened (store.Webhooks). A
// [Deliverer] runs on each node. One of them claims the event, sends it, and notes the result. If
// that node dies, the claim expires, and another node sends the event. So an event arrives at
// least once, and its id shows repetitions.
//
// Events of calls, conferences and queues come from the stream (package events), by a [Feed].
//
// Customers choose the addresses, and could choose one that only this machine can reach. [Reach]
// refuses those when the connection is made, whatever DNS has said before.
package webhook
