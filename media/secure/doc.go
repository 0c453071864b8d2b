// Package secure encrypts the media of one call, with pion's libraries.
//
//	channel.go   a call's secrets, and what a negotiation makes of them
//	srtp.go      seals and opens RTP and RTCP (RFC 3711, RFC 7714)
//	dtls.go      agrees on keys by a handshake (RFC 5764)
//	heritage.go  the keys for a node that takes the call over
//	ice.go       answers the checks by which a browser finds the way (RFC 8445, lite)
//
// It has no socket. Package session gives it the datagrams of each tick, and sends what it returns. Only a handshake has
// goroutines, and they end when the peer has shown that it has the keys.
package secure
