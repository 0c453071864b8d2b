// Package secure encrypts the media of one call, with pion's libraries.
//
//	channel.go   a call's keys, and their use after a negotiation
//	srtp.go      encrypts and decrypts RTP and RTCP (RFC 3711, RFC 7714)
//	restart.go   accepts a phone that restarts its sequence numbers after a hold
//	dtls.go      DTLS-SRTP key agreement (RFC 5764)
//	export.go    exports the keys for failover to another node
//	ice.go       answers a browser's connectivity checks (RFC 8445, ICE lite)
//
// It has no socket. Package session gives it the datagrams of each tick, and sends what it returns. Only a handshake
// has goroutines, and they end when the peer has shown that it has the keys.
package secure
