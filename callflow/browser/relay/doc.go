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
//	panics.go   confines a panic to its connection
//
// That covers TLS, the framing, STUN decoding, the integrity check, peer addresses, usernames, and the ICE checks in both directions. It
// cannot cover pion/turn's internal packages, which run on its own goroutines: the request handlers and their responses, the nonce check,
// the ChannelData header, TURN's fixed-size attributes, and the timers of allocations, permissions and channels. A panic there ends the
// process. FuzzRequests exercises the handlers and those parsers.
package relay
