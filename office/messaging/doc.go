// Package messaging delivers instant messages (RFC 3428) between the SIP users of a customer.
//
// A message is forked to all of the recipient's phones. It is a new request whose From is the authenticated user, so that no header of
// the sender reaches them. If no phone takes it, it is stored in the office state. Every node sends the stored messages to the phones
// that are registered with it, so their delivery needs no other node.
//
//	service.go   MESSAGE, and forking
//	incall.go    a MESSAGE within a two-party call
//	content.go   the accepted bodies
//	inbox.go     the stored messages and their limits
//	courier.go   delivers the stored messages
package messaging
