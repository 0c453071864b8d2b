// Package messaging delivers instant messages (RFC 3428) between the SIP users of a customer.
//
// A message is forked to all of the recipient's phones. It is a new request whose From is the authenticated user, so that no header of
// the sender reaches them. If no phone takes it, it is stored in the office state. Every node sends the stored messages to the phones
// that are registered with it, so their delivery needs no other node.
package messaging
