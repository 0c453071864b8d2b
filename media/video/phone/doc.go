// Package phone is the video transport of SIP phones: RTP or SRTP on a pair of ports for each call.
//
// Phones have no ICE to tell their packets apart at a shared port, or to prove their address. So the ports are rationed (pool.go), and
// the call's audio vouches for the address (latch.go). A phone shows one picture, so its sfu.Peer has one slot (peer.go).
package phone
