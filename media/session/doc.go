// Package session handles one caller's media: its RTP and RTCP, the negotiated codec, and the source from which packets
// are accepted.
//
// A [Session] has no goroutine. Its owner calls Receive, Read and Send in each 20 ms tick, with the [Traffic] that all
// sessions of its goroutine share. It uses a port that other sessions may share (place.go, package sockets). The Traffic
// encodes and decodes G.722 for 16 sessions at once (batch.go).
//
// It reads the peer's DTMF from telephone events (digits.go) and from the audio (tones.go).
//
// It follows the peer from one codec of an answer to another (follow.go). During a fax it carries UDPTL in place of RTP (fax.go).
//
// # Source latching
//
// The session accepts packets from the address in the peer's SDP. If none come from there, it latches onto the first
// other source that sends several consecutive packets with one SSRC. This can happen once, within a short time after
// each offer and answer; or at any time if the SDP names no address, or if the source is the signalling host, as behind
// a NAT. If that source falls silent, another port of the same host may replace it. A more plausible source always
// replaces it, so that an attacker who was faster than the peer is not heard for long: the address in the SDP is the
// most plausible, then that host and the signalling host. All other packets are counted and dropped undecoded. Where
// there can be no NAT, only the address in the SDP is accepted ([Session.TrustSignalled]).
//
// A forked call has several callees, who all know our address. Those who are not the peer are excluded from latching (fork.go).
//
// An encrypted session (secure.go, package secure) first drops every packet that is not authenticated by the peer's
// key. With ICE, the peer's only address is the source of its connectivity checks.
//
// # Destinations
//
// A peer may send from another address than its SDP names. Either it is behind a NAT, and can be reached only where it
// sends from; or it is a gateway that sends and receives at different addresses (RFC 4961). No packet tells which. So
// both addresses get our packets, with the same numbers: if both copies arrive, one is played. The address in the SDP
// is left out if it is private and the peer's packets come from a public address.
//
// An SDP may name a host that knows nothing of the call. So a host gets packets indefinitely only if the call is signalled from there, or
// if it has sent RTP or RTCP at least once: phones may send nothing for as long as their users are silent. Other hosts get packets only
// for [Peer].ConsentTimeout.
//
// # More than one sender
//
//	forward.go  passes audio between two sessions as it arrives, undecoded; forward_switch.go starts and stops that
//	relay.go    passes RTP on to another session, undecoded, when another node mixes; relay_keys.go does so for DTMF
//	shared.go   encodes once for many sessions
//	press.go    sends DTMF to the peer
//	pacing.go   paces packets whose ptime is not a multiple of a tick
//
// # Two-party calls
//
// Each party's session has a [BridgeEnd], which lets its packets pass to the other party untouched. The listener's node decides whether to
// forward or decode them, so a prompt needs no signalling between nodes. For a recording it does both ([Forwarder.Monitor]).
//
//	phone ──► Session ──► BridgeEnd ══ media link ══► Remote ──┬──► Forwarder ──┬──► Session ──► phone
//	                                                           └──► mixer ──────┘
//
//	bridge.go          routes and limits a party's packets; bridge_keys.go does so for its DTMF
//	bridge_remote.go   the party at another node
//	bridge_forward.go  a bridge's Forwarder; bridge_g711.go converts laws and packet times for it
//
// # Quality
//
// Both directions are rated (package quality): inbound from the received packets (metering.go), and outbound from the
// peer's RTCP reports (reports.go, extended.go). The reports also show whether any of our packets arrive (arrivals.go).
//
// # Locks
//
// Each session has one mutex, held for the length of a method. Only those of package sockets are taken under it.
package session
