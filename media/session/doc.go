// Package session is one caller's media: its RTP and RTCP, the codec that was negotiated, and
// whose packets are taken.
//
// A [Session] has no goroutine. Its owner calls Receive, Read and Send in each 20 ms tick, by the
// [Traffic] that all sessions of its goroutine share. It has a place at a port, where other
// sessions may be too (place.go, package sockets).
//
// # Whose packets are taken
//
// The session takes packets from the address in the peer's SDP. If none come from there, it takes
// the first other source that sends several consecutive packets of one SSRC. This can happen
// once, within a short time after each offer and answer; or at any time, if the SDP names no
// address, or if the source is the host that signals, as behind a NAT. If that source falls silent,
// another port of the same host may replace it. A likelier source replaces it in any case, so that a
// stranger who was faster than the peer is not heard for long: the address in the SDP is the
// likeliest, then that host and the one that signals. All other packets are counted and dropped
// undecoded. Where no NAT can be, only the address in the SDP counts ([Session.TrustSignalled]).
//
// An encrypted session (secure.go, package secure) first drops all that is not sealed by the peer's key. With ICE, the peer is
// where its checks come from, and nowhere else.
//
// # Where packets go
//
// A peer may send from another address than its SDP names. Either it is behind a NAT, and can be
// reached only where it sends from; or it is a gateway that sends and receives at different
// addresses (RFC 4961). No packet tells which. So both addresses get our packets, with the same
// numbers: if both copies arrive, one is played. The address in the SDP is left out if it is
// private and the peer is heard from outside.
//
// An SDP may name a host that knows nothing of the call. So a host gets packets without end only if
// the call is signalled from there, or if RTP or RTCP has come from there, once: telephones may send
// nothing for as long as their users are silent. Others get some for the time of [Peer].Patience.
//
// # More than one sender
//
//	relay.go    passes RTP on to another session, undecoded, when another node mixes
//	sequel.go   goes on with the stream of such a relay
//	shared.go   encodes once for many sessions
//	press.go    sends keys to the peer
//	later.go    sends packets evenly whose length is no multiple of a tick
//
// # Quality
//
// Both directions are rated (package quality): what we hear of the peer by what arrives
// (metering.go), and what the peer hears by its RTCP reports (reports.go, extended.go). The
// reports also tell whether anything of ours arrives at all (arrivals.go).
//
// # Locks
//
// Each session has one mutex, held for the length of a method. Only those of package sockets are
// taken under it.
package session
