// Package demux assigns packets to calls at a port that several calls share. It is pure.
//
// No caller may be heard as another, so a packet that could belong to two calls is given to neither.
//
//	peer.go       the known properties of a call's peer
//	table.go      packets from an address that a call has signalled or learned
//	unknown.go    packets from other addresses
//	secure.go     ICE checks and DTLS handshakes
//	fax.go        UDPTL
//	fit.go        whether another call can be distinguished from those at a port
//
// A call is unlatched until its first packets arrive, because a NAT or a gateway may send them from an address other than that in the SDP.
// The table only finds the call that a packet may belong to. Package session decides whether that call accepts it.
package demux
