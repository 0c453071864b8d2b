// Package demux tells whose a packet is, at a port that several calls share. It is pure.
//
// No caller may be heard as another. So a packet that could be of two calls is given to none.
//
//	peer.go       what is known of the other end of a call
//	table.go      packets from an address that a call has signalled or learned
//	stranger.go   packets from other addresses
//	secure.go     checks of ICE, and handshakes of DTLS
//	fit.go        whether another call can be told from those at a port
//
// A call is sought until its first packets have come: a NAT or a gateway may send them from
// elsewhere than the SDP says. The table only says which call a packet can be of. Whether that
// call takes it is decided by package session.
package demux
