// Package controlsocket is the WebSocket on which a client, such as a switchboard, subscribes to events and sends commands.
//
// A command names a REST operation by its id. It becomes an HTTP request with the credentials of the handshake, which the API's
// own handler serves in this process. So validation, access control, limits, idempotency and the audit trail are those of REST, and
// a new operation with one of the tags in operations.go is a command without more code. The command subscribe is the operation
// read-events, whose handler finds a [Subscription] in its context instead of opening a WebSocket.
//
//	server.go        accepts sockets, and closes them when the node stops
//	session.go       one socket: reads commands, writes responses and heartbeats
//	subscription.go  a socket's event stream
//	calls.go         a socket that is the application of calls
//	operations.go    which operations are commands, and the HTTP request of a command
//	messages.go      the JSON messages
//	asyncapi.go      their description
package controlsocket
