// Package webrtc is the transport of browsers' video: SDP with simulcast (RFC 8853), ICE lite and DTLS-SRTP.
//
// A page has a second peer connection for video, beside that of its call. All of a node's connections share a few sockets, each
// with one goroutine that decrypts and forwards. So video neither fills the buffers of audio nor runs in its tick, and it cannot use
// more processors than it has sockets.
//
//	sdp.go      answers an offer
//	server.go   the sockets, and the assignment of datagrams to connections
//	conn.go     one connection
package webrtc
