// Package tunnel connects calls to a customer application that has no URL, because it has itself connected to a node as a client.
//
// To the call, a [Conn] is the WebSocket that the jambonz protocol opens for each call. The [Client] has one WebSocket for all its
// calls, and may be at another node:
//
//	call ── Conn ══ frames by RPC ══ pipe ── Client ── the client's WebSocket
//
// Nothing is stored or replicated. A call looks for a client at its own node, and then asks all others. When either end is lost, the
// Conn breaks as a WebSocket would, and the call's session dials again.
//
//	hub.go      a node's clients and connections
//	conn.go     the call's end
//	client.go   the client's end; messages.go tells the calls on its WebSocket apart
//	cluster.go  the RPCs
package tunnel
