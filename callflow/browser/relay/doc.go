// Package relay is the TURN server (RFC 8656) on a node's HTTPS port, for browsers whose networks allow nothing else.
//
//	browser ══ TCP or TLS ══► any node of the site ── UDP ──► a media port of the node that has the call
//
// The media ports take it for one more UDP peer, and SRTP stays encrypted. It is no general relay: it reaches only the media ports
// of its site, and passes nothing but ICE checks until a port has answered one, which takes the ICE password of a running call.
//
//	server.go   a pion/turn server for each connection
//	limits.go   how many connections a customer, a call and an address may have
//	client.go   a connection: its framing, credentials and lifetime
//	socket.go   its UDP socket, and what may pass
//	checks.go   which call has answered its ICE checks
//	site.go     finds the media port behind an ICE candidate
package relay
