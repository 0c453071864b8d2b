// Package sipproxy is a stateless SIP proxy over UDP (RFC 3261 section 16.11) for the lab. It stays in dialogs by Record-Route and in
// registrations by Path, accepts requests from any address, and relays no media. It resolves no names.
//
// One goroutine forwards all messages, without a queue, and ends with Close.
package sipproxy
